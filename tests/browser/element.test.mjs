// <lightcone-diagram> on pages of others: a figure first, live when it is seen, a figure again on paper.

import assert from "node:assert/strict";
import test from "node:test";

import { undrivable } from "./browser.mjs";
import { elsewhere, embedding, figures, live } from "./elsewhere.mjs";
import { until } from "./hands.mjs";
import { open } from "./harness.mjs";

/** Opens a page of another site with this in its body. */
async function opened(t, body, options = {}) {
  const site = await elsewhere(t, { "page.html": embedding(body) });
  return open(t, { url: `${site}page.html`, ...options });
}

/** The frame shows this step. */
const shows = (frame, step) =>
  frame.waitForFunction((step) => document.querySelector("[data-step]")?.dataset.step === String(step), step);

/** Does something to the diagrams of the page. */
const to = (page, deed) => page.evaluate(deed);

test("a diagram far below is a figure, and is live when it comes into sight", async (t) => {
  const far = `<h1>Elections</h1><p style="height: 4000px">Much to read.</p><lightcone-diagram lab="raft/election" step="2"></lightcone-diagram>`;
  const { page, shot } = await opened(t, far);
  await until(async () => (await figures(page))[0] === "raft/election/2.svg", "the figure");
  const place = await page.evaluate(() => [location.href, history.length]);
  assert.equal(page.frames().length, 1, "nothing else is fetched");
  await to(page, () => document.querySelector("lightcone-diagram").scrollIntoView());
  const frame = await live(page);
  await shows(frame, 2);
  assert.deepEqual(await figures(page), [null]);
  assert.equal(await page.evaluate(() => document.activeElement.tagName), "BODY");
  assert.deepEqual(await page.evaluate(() => [location.href, history.length]), place);
  await shot("element");
});

test("with `story`, a step is an episode", async (t) => {
  const { page } = await opened(t, `<lightcone-diagram story src="raft?until=2s" step="2"></lightcone-diagram>`);
  const frame = await live(page);
  await shows(frame, 2);
  await frame.getByRole("button", { name: /^C wins term 1/ }).waitFor();
  await to(page, () => document.querySelector("lightcone-diagram").next());
  await until(async () => (await frame.locator(".episodes button").count()) === 2, "a second episode");
});

test("attributes that change later, methods and events", async (t) => {
  const { page } = await opened(t, `<lightcone-diagram lab="raft/election"></lightcone-diagram>`);
  await to(page, () => {
    window.heard = [];
    const [diagram] = document.querySelectorAll("lightcone-diagram");
    diagram.addEventListener("stepchanged", ({ detail }) => window.heard.push(detail.step));
  });
  let frame = await live(page);
  const step = () => to(page, () => document.querySelector("lightcone-diagram").step);
  // The answer to a request is told only as long as nothing else was asked for.
  const told = (steps) => until(async () => (await to(page, () => window.heard.join())) === steps, `the events ${steps}`);
  await to(page, () => document.querySelector("lightcone-diagram").setAttribute("step", "3"));
  await shows(frame, 3);
  await told("3");
  await to(page, () => document.querySelector("lightcone-diagram").next());
  await shows(frame, 4);
  await told("3,4");
  assert.equal(await step(), 4, "the element's own step");
  await to(page, () => document.querySelector("lightcone-diagram").previous());
  await shows(frame, 3);
  await told("3,4,3");
  await to(page, () => document.querySelector("lightcone-diagram").goto(1));
  await shows(frame, 1);
  await told("3,4,3,1");
  await assert.rejects(to(page, () => document.querySelector("lightcone-diagram").goto("last")), /counted from 1/);

  // Another run comes in a frame of its own.
  await to(page, () => document.querySelector("lightcone-diagram").load("#2pc?t=20ms"));
  await until(async () => (await live(page)) !== frame, "the other run");
  frame = await live(page);
  assert.match(frame.url(), /#2pc\?t=20ms$/);
  await shows(frame, 1);
  await to(page, () => document.querySelector("lightcone-diagram").play());
  await until(async () => (await step()) > 1, "steps while it plays");
  await to(page, () => document.querySelector("lightcone-diagram").pause());

  // A link to a lab's step opens there.
  await to(page, () => document.querySelector("lightcone-diagram").load("#lab/raft/election/3"));
  await until(async () => (await live(page)) !== frame, "the lab");
  await shows(await live(page), 3);
  assert.equal(await step(), 3);
});

test("a diagram turns dark and light with its page, and as it is told", async (t) => {
  const styles = `<style>body { background: white; transition: background 0.3s } .dark body { background: #111 }</style>`;
  const { page } = await opened(t, `${styles}<lightcone-diagram lab="raft/election"></lightcone-diagram>`);
  const frame = await live(page);
  const is = (shade) => frame.locator(`.embed.${shade}`).waitFor();
  await is("light");
  await to(page, () => document.documentElement.classList.add("dark"));
  await is("dark");
  await to(page, () => document.documentElement.classList.remove("dark"));
  await is("light");
  await to(page, () => document.querySelector("lightcone-diagram").setAttribute("theme", "dark"));
  await is("dark");
});

test("a diagram takes the ground of its page, of one colour or of many", async (t) => {
  const styles = `<style>.plain { background: #fdf6e3 } .many { background: linear-gradient(#102040, #400060); color: white }</style>`;
  const diagram = `<lightcone-diagram lab="raft/election" style="height: 300px"></lightcone-diagram>`;
  const { page, shot } = await opened(t, `${styles}<div class="plain">${diagram}</div><div class="many">${diagram}</div>`);
  const ground = async (which) => (await live(page, which)).locator(".embed").evaluate((page) => getComputedStyle(page).backgroundColor);
  assert.equal(await ground(0), "rgb(253, 246, 227)");
  assert.equal(await ground(1), "rgba(0, 0, 0, 0)");
  await (await live(page, 1)).locator(".embed.dark").waitFor();
  // A style that comes later changes no attribute of the page.
  await to(page, () => document.styleSheets[0].insertRule(".plain { background: #111 !important; color: white }"));
  await until(async () => (await ground(0)) === "rgb(17, 17, 17)", "the dark ground");
  await shot("element-grounds");
});

test("what is missing is said in its place, and the figure stays", async (t) => {
  const body = `<lightcone-diagram lab="raft/elektion"><b>My figure</b></lightcone-diagram>
    <lightcone-diagram src="#raaft" style="height: 200px"></lightcone-diagram>
    <lightcone-diagram lab="raft/election" still><span slot="fallback">No script</span></lightcone-diagram>`;
  const { page } = await opened(t, body, { expect: [/could not be opened/, /Failed to load resource/, /not fetched/] });
  await page.getByRole("alert").getByText("raft/elektion").waitFor();
  await page.getByRole("alert").getByText("raaft").waitFor();
  assert.ok(await page.getByText("My figure").isVisible());
  await until(async () => (await figures(page))[2] === "raft/election/1.svg", "the lab's figure, in spite of the fallback");
  assert.equal(await page.getByText("No script").isVisible(), false);
});

test("v fills the screen with a diagram, or says why not", undrivable("WebDriver's windows fill no screen"), async (t) => {
  const frame = (lightcone) => `<iframe src="${lightcone}?embed#raft" width="900" height="300"></iframe>`;
  const site = await elsewhere(t, {
    "page.html": (lightcone) => embedding(`<lightcone-diagram src="#raft" style="height: 300px"></lightcone-diagram>${frame(lightcone)}`)(lightcone),
  });
  const { page } = await open(t, { url: `${site}page.html` });
  const diagram = await live(page);
  const isFull = () => to(page, () => document.fullscreenElement?.localName === "lightcone-diagram");
  await diagram.locator(".embed-words").click();
  await page.keyboard.press("v");
  await until(isFull, "the whole screen");
  await page.keyboard.press("v");
  await until(async () => !(await isFull()), "the page");
  const plain = page.frameLocator("body > iframe");
  await plain.locator(".embed-words").click();
  await page.keyboard.press("v");
  await plain.getByText('allow="fullscreen"').waitFor();
});

test("attributes that others have written run no script", async (t) => {
  const evil = ["javascript:alert(1)", "javascript://%0aalert(1)#x", "data:text/html,<script>alert(1)</script>#x", "&quot;><img src=x onerror=alert(1)>"];
  const diagrams = evil.flatMap((text) => [
    `<lightcone-diagram src="${text}"></lightcone-diagram>`,
    `<lightcone-diagram lab="${text}" title="${text}"></lightcone-diagram>`,
    `<lightcone-diagram src="raft" base="${text}" theme="${text}" view="${text}"></lightcone-diagram>`,
  ]);
  const { page } = await opened(t, `<style>lightcone-diagram { height: 40px }</style>${diagrams.join("")}`, {
    // Labs and bases that there are not.
    expect: [/needs a `base`/, /has become part of the page/, /could not be opened/, /Failed to load resource/, /not fetched/],
  });
  const dialogues = [];
  page.on("dialog", (dialogue) => dialogues.push(dialogue.message()) && dialogue.dismiss());
  await until(async () => page.frames().length > evil.length, "those that are taken for runs");
  await page.waitForTimeout(500);
  // A frame has no address until its page begins to arrive.
  for (const frame of page.frames()) assert.match(frame.url(), /^(http:|about:blank$|$)/);
  assert.deepEqual(dialogues, []);
});

test("several on one page keep their own steps, and are as large as their page says", async (t) => {
  const { page } = await opened(
    t,
    `<style>lightcone-diagram { margin: 8px 0 } .low { height: 300px }</style>
     <lightcone-diagram class="low" lab="raft/election" step="2"></lightcone-diagram>
     <lightcone-diagram class="low" lab="raft/election" step="3"></lightcone-diagram>
     <lightcone-diagram src="#paxos?t=30ms" style="width: 500px"></lightcone-diagram>`,
    { viewport: { width: 1000, height: 1100 } },
  );
  const [first, second, third] = [await live(page, 0), await live(page, 1), await live(page, 2)];
  await to(page, () => document.querySelectorAll("lightcone-diagram")[1].next());
  await shows(second, 4);
  await shows(first, 2);
  await shows(third, 1);
  const sizes = await to(page, () => [...document.querySelectorAll("lightcone-diagram")].map((one) => [one.offsetWidth, one.offsetHeight]));
  assert.deepEqual(sizes.slice(0, 2), [[984, 300], [984, 300]]);
  assert.ok(sizes[2][0] === 500 && sizes[2][1] >= 150, String(sizes[2]));
});

test(
  "on paper it is the figure of the step at which it is",
  undrivable("Firefox cannot be told over WebDriver to look as if it printed"),
  async (t) => {
    const { page } = await opened(t, `<lightcone-diagram lab="raft/election"><b>The author's figure</b></lightcone-diagram>`);
    const frame = await live(page);
    await to(page, () => document.querySelector("lightcone-diagram").goto(3));
    await shows(frame, 3);
    await page.emulateMedia({ media: "print" });
    await until(async () => (await figures(page))[0] === "raft/election/3.svg", "the figure");
    assert.equal(await page.getByText("The author's figure").isVisible(), false);
    assert.equal(await to(page, () => getComputedStyle(document.querySelector("lightcone-diagram")).breakInside), "avoid");
    await to(page, () => document.querySelector("lightcone-diagram").goto(1));
    await page.getByText("The author's figure").waitFor();
  },
);

test("on paper a run is a picture with its words, or else a link", undrivable("Firefox cannot be told over WebDriver to look as if it printed"), async (t) => {
  const { page } = await opened(
    t,
    `<lightcone-diagram src="#raft?nodes=5&until=20s&t=200ms"></lightcone-diagram><p style="height: 4000px">Much to read.</p>
     <lightcone-diagram src="#2pc?t=20ms" step="2" title="Far below"></lightcone-diagram>
     <lightcone-diagram src="#raaft" title="No such run"></lightcone-diagram>`,
  );
  await shows(await live(page), 1);
  await page.emulateMedia({ media: "print" });
  await page.getByRole("img", { name: "A run, step 1" }).waitFor();
  const picture = await to(page, () => decodeURIComponent(document.querySelector("lightcone-diagram").shadowRoot.querySelector("img").src));
  assert.match(picture, /candidate[\s\S]*#caption$/);
  const [width, height] = picture.match(/id="caption" viewBox="0 0 ([\d.]+) ([\d.]+)"/).slice(1).map(Number);
  assert.ok(width > 900 && width <= 960 && width / height > 1.6, `as wide as the element: ${width} by ${height}`);
  assert.equal(await page.evaluate(() => getComputedStyle(document.querySelector("lightcone-diagram").shadowRoot.querySelector("iframe")).display), "none");

  // A run that nobody has scrolled to has its picture too, and keeps no frame.
  await page.getByRole("img", { name: "Far below" }).waitFor();
  assert.equal(await page.locator("lightcone-diagram").nth(1).locator("iframe").count(), 0);
  const link = page.getByRole("link", { name: /^No such run\s+This diagram has no figure for print.$/ });
  assert.match(await link.getAttribute("href"), /^http.*#raaft$/);
});

test("without scripts there is the figure that the page brings", async (t) => {
  const site = await elsewhere(t, {
    "page.html": (lightcone) =>
      embedding(
        `<lightcone-diagram lab="raft/election"><img src="${lightcone}figures/raft/election/1.svg" alt="Everybody waits"><span slot="fallback">No script</span></lightcone-diagram>`,
      )(lightcone),
  });
  const { page } = await open(t, { url: `${site}page.html`, context: { javaScriptEnabled: false } });
  const figure = page.getByRole("img", { name: "Everybody waits" });
  await figure.waitFor();
  assert.ok((await figure.boundingBox()).width > 600);
  assert.ok(await page.getByText("No script").isVisible());
});
