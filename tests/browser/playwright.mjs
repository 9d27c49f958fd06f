// Playwright. An import would first scan all its code for exports, which takes a third of a second for each file of tests.

import { createRequire } from "node:module";

/** @type {typeof import("playwright-core")} */
export const { chromium, firefox } = createRequire(import.meta.url)("playwright-core");
