/** The names in crates/inputs/javascript/programs/api.d.ts. build.mjs defines this. */
declare const DECLARATIONS: { name: string; signature: string }[];
