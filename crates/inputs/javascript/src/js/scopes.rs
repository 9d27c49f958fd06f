//! Declares variables, and gives each use of a name its slot.

use ecow::EcoString;
use lightcone_sim::scenario::spelling;

use super::builtins::{NAMESPACES, builtin, builtins, instead_of};
use super::list::List;
use super::stop::Problem;
use super::syntax::{
    Binding, Capture, Declaration, ExprId, ExprKind, Pattern, Place, Program, ScopeId, StatementKind,
};
use super::value::Value;
use crate::api;

impl Program {
    pub(super) fn declare(
        &mut self,
        mut scope: ScopeId,
        name: &EcoString,
        declaration: Declaration,
        line: u32,
    ) -> Result<(), Problem> {
        let function = self.scopes[scope].function;
        let may_repeat = |declaration| matches!(declaration, Declaration::Var | Declaration::Parameter);
        loop {
            if let Some(earlier) = self.scopes[scope].names.get(name).map(|&index| &self.bindings[index]) {
                if declaration == Declaration::Var && may_repeat(earlier.declaration) {
                    return Ok(());
                }
                return Err(Problem {
                    line,
                    text: format!("`{name}` is already declared, in line {}", earlier.line),
                });
            }
            // A `var` belongs to its function, not to its block.
            match self.scopes[scope].parent {
                Some(parent)
                    if declaration == Declaration::Var && self.scopes[parent].function == function =>
                {
                    scope = parent
                }
                _ => break,
            }
        }
        let place = if self.scopes[scope].parent.is_none() {
            self.global_count += 1;
            Place::Global(self.global_count - 1)
        } else {
            Place::Local(self.new_slot(function))
        };
        self.scopes[scope].names.insert(name.clone(), self.bindings.len());
        self.scopes[scope].bindings.push(self.bindings.len());
        self.bindings.push(Binding {
            name: name.clone(),
            declaration,
            line,
            function,
            place,
            is_assigned: false,
        });
        Ok(())
    }

    fn new_slot(&mut self, function: usize) -> usize {
        self.functions[function].slots += 1;
        self.functions[function].slots - 1
    }

    pub(super) fn binding(&self, scope: ScopeId, name: &str) -> Option<usize> {
        self.visible(scope).find_map(|scope| self.scopes[scope].names.get(name).copied())
    }

    pub(super) fn visible(&self, scope: ScopeId) -> impl Iterator<Item = ScopeId> {
        std::iter::successors(Some(scope), |&scope| self.scopes[scope].parent)
    }

    pub(super) fn resolve(&mut self) -> Result<(), Problem> {
        let mut uses = Vec::new();
        for id in 0..self.expressions.len() {
            let line = self.expressions[id].line;
            self.resolve_expression(id, &mut uses).map_err(|text| Problem { line, text })?;
            self.expressions[id].keys = self.literal_keys(id).map(Box::new);
        }
        // `find_lives` must run after all names are resolved, because it needs to know which variables are captured.
        self.find_lives(&uses);
        for (id, function, binding) in uses {
            let place = match self.bindings[binding].place {
                Place::Cell(slot) => Place::Cell(self.cell_slot(function, binding, slot)),
                place => place,
            };
            if let ExprKind::Variable(variable) = &mut self.expressions[id].kind {
                variable.place = place;
            }
        }
        self.disk_slots = self.find_disk_slots();
        Ok(())
    }

    /// The keys of an object literal, if they are a few distinct short names, and no `await` interrupts it.
    fn literal_keys(&self, id: ExprId) -> Option<List> {
        const MAX_KEYS: usize = 30;
        let ExprKind::Object(fields) = &self.expressions[id].kind else { return None };
        let &(first_key, first_value) = fields.first().filter(|_| fields.len() <= MAX_KEYS)?;

        let mut keys = List::with_capacity(fields.len());
        for &(key, _) in fields {
            let ExprKind::Constant(key @ Value::Text(name)) = &self.expressions[key?].kind else {
                return None;
            };
            if key.weight() > 0 || name == "__proto__" || keys.iter().any(|other| other.is(key)) {
                return None;
            }
            keys.push(key.clone());
        }

        let parts = &self.expressions[first_key?.min(first_value)..id];
        let waits = parts.iter().any(|part| matches!(part.kind, ExprKind::Await { .. }));
        keys.summarize(&mut |_| Ok(())).ok().filter(|_| !waits).map(|_| keys)
    }

    fn find_disk_slots(&self) -> Vec<usize> {
        let mut slots = Vec::new();
        for statement in &self.functions[0].body {
            if let StatementKind::Declare(all) = &statement.kind {
                slots.extend(all.iter().filter_map(|(pattern, value)| self.disk_slot(pattern, *value)));
            }
        }
        for expr in &self.expressions {
            if let ExprKind::Assign(pattern, value) = &expr.kind {
                slots.extend(self.disk_slot(pattern, *value));
            }
        }
        slots
    }

    /// The slot of `name`, if this is `name = durable(…)` for a top-level variable.
    fn disk_slot(&self, pattern: &Pattern, value: ExprId) -> Option<usize> {
        if let ExprKind::Call { callee, .. } = self.expressions[value].kind
            && let ExprKind::Constant(Value::Builtin("durable")) = self.expressions[callee].kind
            && let Pattern::Target(target) = *pattern
            && let ExprKind::Variable(variable) = &self.expressions[target].kind
            && let Place::Global(slot) = variable.place
        {
            return Some(slot);
        }
        None
    }

    /// Resolves the name in expression `id`. If it is a declared variable, adds (expression, function, binding) to
    /// `uses`. If it is a built-in, replaces the expression with a constant.
    fn resolve_expression(&mut self, id: usize, uses: &mut Vec<(usize, usize, usize)>) -> Result<(), String> {
        if let ExprKind::New { class, .. } = self.expressions[id].kind
            && let ExprKind::Constant(Value::Builtin("Date")) = self.expressions[class].kind
        {
            return Err(instead_of("new Date").unwrap_or_default());
        }
        if let Some(value) = self.builtin_member(id)? {
            self.expressions[id].kind = ExprKind::Constant(value);
        }
        let ExprKind::Variable(variable) = &self.expressions[id].kind else { return Ok(()) };
        let (name, scope, is_assigned) = (variable.name.clone(), variable.scope, variable.is_assigned);
        let function = self.scopes[scope].function;
        let Some(index) = self.binding(scope, &name) else {
            let host = api::VALUES.into_iter().find(|&value| name == value);
            let value = self.library_value(&name, self.expressions[id].line).or_else(|| builtin(&name));
            match (&mut self.expressions[id].kind, host, value) {
                (_, Some(_), _) | (_, _, Some(_)) if is_assigned => {
                    return Err(format!("`{name}` is built in, and cannot be changed"));
                }
                (ExprKind::Variable(variable), Some(host), _) => variable.place = Place::Host(host),
                (kind, _, Some(value)) => *kind = ExprKind::Constant(value),
                _ => return Err(self.undeclared(&name, scope)),
            }
            return Ok(());
        };
        let binding = &mut self.bindings[index];
        if is_assigned && binding.declaration == Declaration::Const {
            return Err(format!(
                "`{name}` is a constant, declared in line {}. Declare it with `let`",
                binding.line
            ));
        }
        binding.is_assigned |= is_assigned;
        if let (Place::Local(slot), true) = (binding.place, binding.function != function) {
            binding.place = Place::Cell(slot);
        }
        uses.push((id, function, index));
        Ok(())
    }

    /// Returns the value of an expression such as `Math.max`. Its subexpressions have lower ids, so `Math` has already
    /// been resolved to a constant.
    fn builtin_member(&self, id: usize) -> Result<Option<Value>, String> {
        let ExprKind::Member { object, key, .. } = self.expressions[id].kind else { return Ok(None) };
        let (ExprKind::Constant(Value::Builtin(space)), ExprKind::Constant(Value::Text(key))) =
            (&self.expressions[object].kind, &self.expressions[key].kind)
        else {
            return Ok(None);
        };
        if !NAMESPACES.contains(space) {
            return Ok(None);
        }
        let name = format!("{space}.{key}");
        let others = || {
            builtins().filter_map(|other| other.strip_prefix(space)?.strip_prefix('.')).collect::<Vec<_>>()
        };
        let unknown = || format!("`{name}` is not supported. `{space}` has {}", others().join(", "));
        builtin(&name).map(Some).ok_or_else(|| instead_of(&name).unwrap_or_else(unknown))
    }

    fn undeclared(&self, name: &str, scope: ScopeId) -> String {
        let declared =
            self.visible(scope).flat_map(|scope| self.scopes[scope].names.keys().map(EcoString::as_str));
        let known: Vec<&str> = declared
            .chain(api::NAMES)
            .chain(super::library::names())
            .filter(|known| known.len() < 40)
            .collect();
        let shown = super::shorten(name, 40);
        instead_of(name)
            .unwrap_or_else(|| format!("`{shown}` is not declared{}", spelling::hint(&shown, &known)))
    }

    /// The slot in which `function` finds a captured variable. Each function on the way captures it, too.
    fn cell_slot(&mut self, function: usize, binding: usize, slot: usize) -> usize {
        if self.bindings[binding].function == function {
            return slot;
        }
        if let Some(capture) =
            self.functions[function].captures.iter().find(|capture| capture.binding == binding)
        {
            return capture.inner;
        }
        let (outer, inner) =
            (self.cell_slot(self.functions[function].parent, binding, slot), self.new_slot(function));
        self.functions[function].captures.push(Capture { binding, outer, inner });
        inner
    }
}
