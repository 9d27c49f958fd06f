// What can be seen to be wrong with a page, whatever stands on it.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * The colour schemes in which a part of the page is checked at a desk or on a phone. A scheme changes only colours, so each
 * size has one of the two. Screenshots are taken of both.
 */
export function schemes(place) {
  if (process.env.SCREENS) return ["light", "dark"];
  return [place === "phone" ? "dark" : "light"];
}

/** The page scrolls sideways, or these stick out of the window. */
export function sideways(page) {
  return page.evaluate(() => {
    const root = document.documentElement;
    if (root.scrollWidth <= root.clientWidth && document.body.scrollWidth <= root.clientWidth) return [];
    const out = [...document.querySelectorAll("body *")].filter((one) => one.getBoundingClientRect().right > root.clientWidth + 1);
    return [`${root.scrollWidth} px`, ...out.slice(0, 8).map((one) => `${one.tagName} ${one.className}`)];
  });
}

/** Buttons and fields that are seen and less than 24 px wide or high. A box counts with its label. */
export function smallTargets(page) {
  return page.evaluate(() => {
    const all = document.querySelectorAll("button, select, input, textarea, a[href], summary");
    const told = [];
    for (const one of all) {
      const target = (one.matches("input[type=checkbox], input[type=radio]") && one.closest("label")) || one;
      const { width, height } = target.getBoundingClientRect();
      const style = getComputedStyle(target);
      // Links within a sentence are as high as its lines (WCAG 2.5.8 excepts them).
      if (style.display.startsWith("inline") && target.closest(".blocks, .source")) continue;
      const seen = target.checkVisibility({ visibilityProperty: true, opacityProperty: true }) && !target.closest(".unseen") && style.clip === "auto";
      if (!seen || (width >= 23.9 && height >= 23.9)) continue;
      told.push(`${one.getAttribute("aria-label") ?? one.textContent} (${one.className}): ${width.toFixed(1)} × ${height.toFixed(1)}`);
    }
    return [...new Set(told)];
  });
}

/** What axe-core finds, one line each. `rules` limits it to those of these names. It does not look into frames. */
export async function violations(page, rules) {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(AXE);
  return page.evaluate(async (rules) => {
    const options = { resultTypes: ["violations"], iframes: false, ...(rules && { runOnly: rules }) };
    const { violations } = await globalThis.axe.run(document, options);
    const one = ({ id, impact, nodes }) => {
      const why = ({ any, all, none }) => [...any, ...all, ...none].map(({ message }) => message)[0] ?? "";
      return nodes.map((node) => `${id} (${impact}): ${node.target.join(" ")}: ${why(node)}`);
    };
    return violations.flatMap(one);
  }, rules);
}

/**
 * The texts of pictures that are less than `least` px high on the screen.
 * @type {(page: import("playwright-core").Page, least: number) => Promise<string[]>}
 */
export function smallType(page, least) {
  return page.evaluate((least) => {
    const small = new Set();
    for (const text of document.querySelectorAll("svg text, .logs *")) {
      if (text.firstChild?.nodeType !== Node.TEXT_NODE || !text.checkVisibility({ visibilityProperty: true })) continue;
      const { a, b } = text.getScreenCTM?.() ?? { a: 1, b: 0 };
      const px = Number.parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b);
      if (px < least - 0.05) small.add(`${text.getAttribute("class")}: ${px.toFixed(1)} px`);
    }
    return [...small];
  }, least);
}
