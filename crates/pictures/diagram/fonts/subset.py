"""Cuts Lightcone Sans out of Inter, and prints the table of widths for src/base/text.rs.

    pip install fonttools brotli
    npm pack inter-ui@4.1.1 && tar xf inter-ui-4.1.1.tgz
    python3 subset.py package/web LiberationSans-Regular.ttf

Digits are tabular, and there are no kerning pairs or ligatures. So a text is as wide as the sum of its characters.
"""

import sys
from pathlib import Path

from fontTools import subset
from fontTools.ttLib import TTFont

HERE = Path(__file__).parent
ASCII = range(0x20, 0x7F)
# Must match src/base/typeface.rs.
BASIC = [*ASCII, *map(ord, "·×’…→−\u202f")]
EXTRA = sorted({*range(0xA0, 0x180), *range(0x2070, 0x209D), *map(ord, "–—‘“”•‹›€←↑↓↔∞≈≠≤≥✓✗Δαβδελμπστφᵢᵣᵤᵥⱼ")} - {*BASIC})
PRINT = [*BASIC, *EXTRA, *range(0x250, 0x2B0), *range(0x370, 0x530), *range(0x1E00, 0x2000), *range(0x2000, 0x20A0), *range(0x2190, 0x2300)]


def cut(source, style, characters, path):
    font = TTFont(source, recalcTimestamp=False)
    for table in font["cmap"].tables:
        table.cmap = {code: name + ".tf" if 0x30 <= code <= 0x39 else name for code, name in table.cmap.items()}
    names = {1: "Lightcone Sans", 2: style, 4: f"Lightcone Sans {style}", 6: f"LightconeSans-{style}"}
    for number, name in names.items():
        font["name"].setName(name, number, 3, 1, 0x409)
    options = subset.Options(hinting=False, name_IDs=[0, 14, *names], notdef_outline=path.suffix == ".ttf")
    options.drop_tables += ["GSUB", "GPOS", "GDEF", "STAT"]
    subsetter = subset.Subsetter(options)
    subsetter.populate(unicodes=characters)
    subsetter.subset(font)
    font.flavor = "woff2" if path.suffix == ".woff2" else None
    font.save(path)


def widths(path):
    font = TTFont(path)
    return [round(font["hmtx"][font.getBestCmap()[code]][0] * 1000 / font["head"].unitsPerEm) for code in ASCII]


inter, fallback = map(Path, sys.argv[1:])
for style, weight in [("Regular", "Regular"), ("Bold", "SemiBold")]:
    source = inter / f"Inter-{weight}.woff2"
    cut(source, style, BASIC, HERE / f"basic-{style.lower()}.woff2")
    cut(source, style, EXTRA, HERE / f"extra-{style.lower()}.woff2")
    cut(source, style, PRINT, HERE / f"../../raster/fonts/LightconeSans-{style}.ttf")
print(list(map(max, widths(HERE / "basic-regular.woff2"), widths(fallback))))
