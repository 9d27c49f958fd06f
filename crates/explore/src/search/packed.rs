//! Variable-length integer encoding (LEB128). Most numbers in a search are small, so this cuts their memory to a third.

#[inline(always)]
pub(super) fn write(bytes: &mut Vec<u8>, mut number: u32) {
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

#[inline(always)]
pub(super) fn read(bytes: &mut &[u8]) -> Option<u32> {
    let (mut number, mut shift) = (0, 0);
    loop {
        let (&byte, rest) = bytes.split_first()?;
        *bytes = rest;
        number |= u32::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
        shift += 7;
    }
}

pub(super) fn write_all(bytes: &mut Vec<u8>, numbers: &[u32]) {
    if numbers.iter().fold(0, |all, number| all | number) < 0x80 {
        return bytes.extend(numbers.iter().map(|&number| number as u8));
    }
    numbers.iter().for_each(|&number| write(bytes, number));
}

/// Decodes all of `bytes`, replacing the contents of `numbers`.
pub(super) fn read_all(mut bytes: &[u8], numbers: &mut Vec<u32>) {
    numbers.clear();
    if bytes.is_ascii() {
        return numbers.extend(bytes.iter().map(|&byte| u32::from(byte)));
    }
    let count = bytes.iter().filter(|byte| byte.is_ascii()).count();
    numbers.extend((0..count).map(|_| read(&mut bytes).unwrap_or_default()));
}
