//! The entry point of a web worker: see `web/src/base/workers.rs`.

use lightcone_web::base::workers;
use lightcone_web::sandbox::panels::hunt::HUNT_PIECE;
use lightcone_web::sandbox::program::CHECK_PIECE;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
pub async fn answer_page(request: String) -> Option<String> {
    workers::answer(&request, &[CHECK_PIECE, HUNT_PIECE]).await
}
