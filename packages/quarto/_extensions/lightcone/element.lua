-- Writes the element <lightcone-diagram>, for the shortcode and for fenced blocks.

local ATTRIBUTES = { "lab", "src", "step", "steps", "view", "story", "theme", "keys", "title", "still", "style" }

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

-- The element with the given attributes, and with the text of a sketch, if there is one.
local function html_block(home, given, sketch)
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
  return pandoc.RawBlock("html", table.concat(html) .. ">" .. fallback .. escaped(sketch or "") .. "</lightcone-diagram>")
end

return { ATTRIBUTES = ATTRIBUTES, text = text, base = base, html_block = html_block }
