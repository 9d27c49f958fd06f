//! Iterators over a map.
//!
//! The search methods are overridden with plain loops. The default implementations use `try_fold`, which generates
//! several times as much code for each closure.

/// Defines an iterator over a map's entries that yields the key, the value or both, as `$part` selects.
macro_rules! iterator {
    ($(#[$doc:meta])* $visible:vis $name:ident, $item:ty, |$entry:ident| $part:expr) => {
        $(#[$doc])*
        #[derive(Debug)]
        $visible struct $name<'a, K, V>(pub(super) &'a [(K, V)]);

        impl<'a, K, V> Iterator for $name<'a, K, V> {
            type Item = $item;

            fn next(&mut self) -> Option<$item> {
                let [$entry, rest @ ..] = self.0 else { return None };
                self.0 = rest;
                Some($part)
            }

            fn size_hint(&self) -> (usize, Option<usize>) {
                (self.0.len(), Some(self.0.len()))
            }

            fn find<F: FnMut(&$item) -> bool>(&mut self, mut test: F) -> Option<$item> {
                loop {
                    let item = self.next()?;
                    if test(&item) {
                        return Some(item);
                    }
                }
            }

            fn find_map<B, F: FnMut($item) -> Option<B>>(&mut self, mut test: F) -> Option<B> {
                loop {
                    if let found @ Some(_) = test(self.next()?) {
                        return found;
                    }
                }
            }

            fn any<F: FnMut($item) -> bool>(&mut self, mut test: F) -> bool {
                loop {
                    let Some(item) = self.next() else { return false };
                    if test(item) {
                        return true;
                    }
                }
            }

            fn all<F: FnMut($item) -> bool>(&mut self, mut test: F) -> bool {
                loop {
                    let Some(item) = self.next() else { return true };
                    if !test(item) {
                        return false;
                    }
                }
            }
        }

        impl<'a, K, V> DoubleEndedIterator for $name<'a, K, V> {
            fn next_back(&mut self) -> Option<$item> {
                let [rest @ .., $entry] = self.0 else { return None };
                self.0 = rest;
                Some($part)
            }
        }

        impl<K, V> ExactSizeIterator for $name<'_, K, V> {}

        impl<K, V> std::iter::FusedIterator for $name<'_, K, V> {}

        impl<K, V> Clone for $name<'_, K, V> {
            fn clone(&self) -> Self {
                $name(self.0)
            }
        }
    };
}

iterator! {
    /// The keys and values of a map, in order.
    pub Pairs, (&'a K, &'a V), |entry| (&entry.0, &entry.1)
}

iterator! { pub(super) Keys, &'a K, |entry| &entry.0 }

iterator! { pub(super) Values, &'a V, |entry| &entry.1 }
