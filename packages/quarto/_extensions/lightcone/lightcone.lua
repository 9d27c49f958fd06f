-- {{< lightcone raft/election steps=3 >}}: a live diagram in a page or a deck, and a figure on paper.
--
-- The page of Lightcone is in the folder `lightcone` beside the document or, in a project, in the project's own folder. The head of
-- the document may name another place: `lightcone-base`.

local ATTRIBUTES = { "lab", "src", "step", "steps", "view", "theme", "keys", "title", "still", "style" }

local function text(value)
  return value and pandoc.utils.stringify(value) or ""
end

local function escaped(value)
  return (value:gsub("[&<>\"]", { ["&"] = "&amp;", ["<"] = "&lt;", [">"] = "&gt;", ["\""] = "&quot;" }))
end

local function base(meta)
  local written = text(meta["lightcone-base"])
  local place = (written == "" and "lightcone" or written):gsub("/*$", "") .. "/"
  local offset = quarto.project.offset
  if not offset or place:match("^/") or place:match("^%a[%w+.-]*:") then
    return place
  end
  -- In a project, pages lie in folders, and all of them mean the same place.
  return offset .. "/" .. place
end

local function lightcone(args, kwargs, meta)
  local home = base(meta)
  local given = {}
  for _, name in ipairs(ATTRIBUTES) do
    given[name] = text(kwargs[name])
  end
  if given.lab == "" and args[1] then
    given.lab = text(args[1])
  end

  if not quarto.doc.is_format("html") then
    if given.lab == "" then
      return pandoc.Null()
    end
    local step = given.step == "" and "1" or given.step
    local title = given.title == "" and given.lab or given.title
    return pandoc.Para({ pandoc.Image({ pandoc.Str(title) }, home .. "figures/" .. given.lab .. "/" .. step .. ".svg") })
  end

  -- The plugin of reveal.js brings the element's script.
  local script = quarto.doc.is_format("revealjs") and "reveal.js" or "lightcone.js"
  quarto.doc.include_text("in-header", '<script data-external="1" src="' .. escaped(home .. "embed/" .. script) .. '"></script>')
  -- With resources embedded, Quarto leaves outside what is marked so. It would not work inside.
  local html = { '<lightcone-diagram data-external="1"' }
  for _, name in ipairs(ATTRIBUTES) do
    if given[name] ~= "" then
      table.insert(html, " " .. name .. '="' .. escaped(given[name]) .. '"')
    end
  end
  -- The element hides this once its script has loaded.
  local fallback = '<span slot="fallback">This diagram needs ' .. escaped(home .. "embed/" .. script) .. ".</span>"
  return pandoc.RawBlock("html", table.concat(html) .. ">" .. fallback .. "</lightcone-diagram>")
end

return { lightcone = lightcone }
