//! Numbers in as few bytes as they need: seven bits a byte, the lowest first (LEB128). Most numbers of a search are small, so
//! this takes a third of the memory.

#[inline(always)]
pub(super) fn write(bytes: &mut Vec<u8>, mut number: u32) {
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

/// Takes the first number off these bytes.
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

/// Replaces `numbers` by all numbers in these bytes.
pub(super) fn read_all(mut bytes: &[u8], numbers: &mut Vec<u32>) {
    numbers.clear();
    if bytes.is_ascii() {
        return numbers.extend(bytes.iter().map(|&byte| u32::from(byte)));
    }
    let count = bytes.iter().filter(|byte| byte.is_ascii()).count();
    numbers.extend((0..count).map(|_| read(&mut bytes).unwrap_or_default()));
}
