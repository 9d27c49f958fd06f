/** The names in crates/own/programs/api.d.ts. build.mjs defines this. */
declare const DECLARATIONS: { name: string; signature: string }[];
