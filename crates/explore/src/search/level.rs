//! States whose successors are still to be visited.

use super::packed;

/// The number of states per block. Memory is allocated and freed in blocks.
const STATES_PER_BLOCK: usize = 1_024;

#[derive(Debug, Default)]
pub(super) struct Level {
    blocks: Vec<Block>,
    len: usize,
    /// The total length of all states ever pushed.
    words: u64,
    /// The memory used by the full blocks.
    bytes: u64,
}

#[derive(Debug, Default)]
struct Block {
    bytes: Vec<u8>,
    ends: Vec<u32>,
}

impl Block {
    fn size(&self) -> u64 {
        (self.bytes.capacity() + self.ends.capacity() * 4) as u64
    }
}

impl Level {
    pub fn push(&mut self, state: &[u32]) {
        if self.len == self.blocks.len() * STATES_PER_BLOCK {
            if let Some(full) = self.blocks.last_mut() {
                full.bytes.shrink_to_fit();
                self.bytes += full.size();
            }
            // Size the new block like the previous one, plus an eighth, since neighbouring states have similar lengths.
            let room = self.blocks.last().map_or(0, |full| full.bytes.len() + full.bytes.len() / 8);
            self.blocks.push(Block { bytes: Vec::with_capacity(room), ends: Vec::new() });
        }
        let block = &mut self.blocks[self.len / STATES_PER_BLOCK];
        packed::write_all(&mut block.bytes, state);
        block.ends.push(block.bytes.len() as u32);
        self.len += 1;
        self.words += state.len() as u64;
    }

    pub fn pop(&mut self, state: &mut Vec<u32>) {
        let Some(last) = self.len.checked_sub(1) else { return };
        self.read(last, state);
        self.len = last;
        if self.blocks.len() > last / STATES_PER_BLOCK + 1 {
            self.blocks.pop();
            self.bytes -= self.blocks[last / STATES_PER_BLOCK].size();
        }
        let block = &mut self.blocks[last / STATES_PER_BLOCK];
        block.ends.pop();
        block.bytes.truncate(block.ends.last().map_or(0, |&end| end as usize));
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn read(&self, index: usize, state: &mut Vec<u32>) {
        let (block, index) = (&self.blocks[index / STATES_PER_BLOCK], index % STATES_PER_BLOCK);
        let from = index.checked_sub(1).map_or(0, |before| block.ends[before]);
        packed::read_all(&block.bytes[from as usize..block.ends[index] as usize], state);
    }

    /// Frees a block once all its states are before index `index`. Must be called for each index in turn.
    pub fn release(&mut self, index: usize) {
        if index.is_multiple_of(STATES_PER_BLOCK) && index > 0 && index < self.len {
            self.bytes -= std::mem::take(&mut self.blocks[index / STATES_PER_BLOCK - 1]).size();
        }
    }

    /// Returns the mean length of a state, in words.
    pub fn mean_length(&self) -> f64 {
        self.words as f64 / self.len.max(1) as f64
    }

    pub fn bytes(&self) -> u64 {
        self.bytes + self.blocks.last().map_or(0, Block::size)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(number: usize) -> Vec<u32> {
        (0..number % 9).map(|word| (u32::MAX - number as u32) >> (4 * word)).collect()
    }

    #[test]
    fn states_come_back_as_they_went_in() {
        let (mut level, mut read) = (Level::default(), Vec::new());
        (0..3 * STATES_PER_BLOCK).for_each(|number| level.push(&state(number)));
        let whole = level.bytes();
        for number in 0..3 * STATES_PER_BLOCK {
            level.release(number);
            level.read(number, &mut read);
            assert_eq!(read, state(number));
        }
        assert!(level.bytes() < whole / 2, "what was read is given back");
    }

    #[test]
    fn it_is_a_stack_across_the_ends_of_blocks() {
        let (mut level, mut stack, mut read) = (Level::default(), Vec::new(), Vec::new());
        for (pushes, pops) in [
            (STATES_PER_BLOCK + 1, 1),
            (1, 2),
            (2 * STATES_PER_BLOCK, STATES_PER_BLOCK + 3),
            (5, 2 * STATES_PER_BLOCK + 1),
        ] {
            for _ in 0..pushes {
                stack.push(state(stack.len() + pops));
                level.push(&stack[stack.len() - 1]);
            }
            for _ in 0..pops {
                level.pop(&mut read);
                assert_eq!(stack.pop().as_ref(), Some(&read));
            }
            assert_eq!(level.len(), stack.len());
        }
        assert_eq!((level.len(), level.bytes), (0, 0));
    }
}
