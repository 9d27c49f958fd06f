//! Reads dropped or selected files and folders.

use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use js_sys::{Array, Function, Promise, Reflect};
use lightcone_exercises::Upload;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File, FileList};

pub fn listed(list: &FileList) -> Vec<File> {
    (0..list.length()).filter_map(|index| list.get(index)).collect()
}

/// Reads a file. Returns `None` for a hidden file inside a selected folder.
pub(crate) async fn read_file(file: &File) -> Option<Upload> {
    let path = string_property(file, "webkitRelativePath");
    match path.split_once('/') {
        Some((_, inner)) if Upload::is_hidden(inner) => None,
        Some(_) => Some(read(path, file.clone()).await),
        None => Some(read(file.name(), file.clone()).await),
    }
}

async fn read(path: String, file: File) -> Upload {
    let head = Blob::from(web_sys::Blob::from(file)).slice(0, Upload::bytes_to_read(&path));
    Upload { path, content: read_as_bytes(&head).await.map_err(|error| format!("cannot be read: {error}")) }
}

/// The `FileSystemEntry` of each dropped item, if a folder is among them. The browser gives these only during the event.
pub(crate) fn entries_with_folder(data: &DataTransfer) -> Option<Vec<JsValue>> {
    let items = Array::from(&Reflect::get(data, &"items".into()).ok()?);
    let entries = items.iter().filter_map(|item| method(&item, "webkitGetAsEntry").ok()?.call0(&item).ok());
    let entries: Vec<JsValue> = entries.filter(JsValue::is_object).collect();
    entries.iter().any(is_folder).then_some(entries)
}

pub(crate) async fn read_entries(mut entries: Vec<JsValue>) -> Vec<Upload> {
    let mut files = Vec::new();
    while let Some(entry) = entries.pop() {
        let path = string_property(&entry, "fullPath").trim_start_matches('/').to_owned();
        let failed = |why: &str| Upload { path: path.clone(), content: Err(why.to_owned()) };
        if is_folder(&entry) {
            match children(&entry).await {
                Ok(children) if children.is_empty() => files.push(failed("holds no files")),
                Ok(children) => entries.extend(children),
                Err(_) => files.push(failed("cannot be read")),
            }
        } else {
            files.push(match call_async(&entry, "file").await {
                Ok(file) => read(path, file.unchecked_into()).await,
                Err(_) => failed("cannot be read"),
            });
        }
    }
    files
}

async fn children(folder: &JsValue) -> Result<Vec<JsValue>, JsValue> {
    let (reader, mut children) = (method(folder, "createReader")?.call0(folder)?, Vec::new());
    // The browser lists a folder in batches.
    loop {
        let batch = Array::from(&call_async(&reader, "readEntries").await?);
        if batch.length() == 0 {
            return Ok(children);
        }
        children.extend(batch.iter().filter(|child| !Upload::is_hidden(&string_property(child, "name"))));
    }
}

fn is_folder(entry: &JsValue) -> bool {
    Reflect::get(entry, &"isDirectory".into()).is_ok_and(|value| value.is_truthy())
}

fn string_property(object: &JsValue, property: &str) -> String {
    Reflect::get(object, &property.into()).ok().and_then(|value| value.as_string()).unwrap_or_default()
}

fn method(object: &JsValue, name: &str) -> Result<Function, JsValue> {
    Reflect::get(object, &name.into())?.dyn_into()
}

/// Calls a method that takes one callback for its result and one for its error.
async fn call_async(object: &JsValue, name: &str) -> Result<JsValue, JsValue> {
    let method = method(object, name)?;
    let promise = Promise::new(&mut |resolve, reject| {
        if let Err(error) = method.call2(object, &resolve, &reject) {
            let _ = reject.call1(&JsValue::NULL, &error);
        }
    });
    JsFuture::from(promise).await
}
