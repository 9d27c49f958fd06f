//! The text that a first reading can skip: terminal commands, and the limits of a model.

use crate::error::instead;
use crate::lab::Step;
use crate::marks::Markup;
use crate::prose::{Block, Inline};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aside {
    Command,
    Differences,
    Limits,
}

impl Aside {
    const ALL: [Aside; 3] = [Aside::Command, Aside::Differences, Aside::Limits];

    pub(crate) fn named(name: &str) -> Result<Aside, String> {
        let found = Aside::ALL.into_iter().find(|aside| aside.name() == name);
        found.ok_or_else(|| {
            format!("there is no fold `{name}`: {}", instead(name, Aside::ALL.map(Aside::name)))
        })
    }

    fn name(self) -> &'static str {
        match self {
            Aside::Command => "command",
            Aside::Differences => "differences",
            Aside::Limits => "limits",
        }
    }

    fn label(self) -> &'static str {
        match self {
            Aside::Command => "On the command line",
            Aside::Differences => "The differences in detail",
            Aside::Limits => "What this model leaves out",
        }
    }

    pub(crate) fn mark(self, block: &mut Block) {
        match block {
            Block::Paragraph(content) => content.push(Inline::Mark(Markup::Fold(self))),
            Block::List { items, .. } => {
                for block in items.iter_mut().flatten() {
                    if let Block::Paragraph(content) = block {
                        content.push(Inline::Mark(Markup::ListFold(self)));
                    }
                }
            }
            _ => {}
        }
    }

    fn marks(self, block: &Block) -> bool {
        let has = |block: &Block, mark: Markup| matches!(block, Block::Paragraph(it) if it.contains(&Inline::Mark(mark)));
        match block {
            Block::List { items, .. } => {
                items.iter().flatten().any(|block| has(block, Markup::ListFold(self)))
            }
            _ => has(block, Markup::Fold(self)),
        }
    }
}

impl Step {
    /// Whether the step's text has a fold that lists how the model differs from its source.
    pub fn lists_differences(&self) -> bool {
        self.prose.iter().any(|block| Aside::Differences.marks(block))
    }

    /// Returns the label under which the page folds away a block of this step, or `None` if the block stays open.
    pub fn aside(&self, block: &Block) -> Option<&'static str> {
        let is_command = matches!(block, Block::Code(code) if code.starts_with("lightcone "));
        if is_command && self.prose.first() != Some(block) {
            return Some(Aside::Command.label());
        }
        Aside::ALL.into_iter().find(|aside| aside.marks(block)).map(Aside::label)
    }
}
