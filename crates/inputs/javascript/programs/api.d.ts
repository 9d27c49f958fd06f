// The API of a protocol in JavaScript. docs/reference/programs.md describes it.

/** A client's call. */
type Call = { id: string; client: string; number: number };

/** A call as a judge sees it. */
type JudgedCall = Call & {
  verb: string;
  words: any[];
  server: string;
  began: number;
  ended: number;
  value: any;
  outcome: "ok" | "refused" | "no answer" | "open";
};

/** A server as an invariant sees it, with its variables. */
type ServerState = { me: string; up: boolean; [variable: string]: any };

declare const me: string;
declare const servers: readonly string[];
declare const peers: readonly string[];
declare const majority: number;
declare const console: { log(...values: unknown[]): void };

declare function send(to: string | Iterable<string>, kind: string, message?: unknown): void;
declare function on(kind: string, handler: (message: any, from: string) => unknown): void;
declare function onCall(verb: string, handler: (call: Call, ...words: any[]) => unknown): void;
declare function reply(call: Call, value?: unknown): void;
declare function refuse(call: Call, server?: string): void;
declare function setTimer(name: string, min: number, max?: number): void;
declare function onTimer(name: string, handler: (...words: any[]) => unknown): void;
declare function cancelTimer(name: string): void;
declare function every(name: string, ms: number, handler: () => unknown): void;
declare function durable<Disk extends object>(first: Disk): Disk;
declare function now(): number;
declare function pick(bound: number): number;
declare function param<Value extends number | string | boolean>(name: string, usual: Value): Value;
declare function note(...values: unknown[]): void;
declare function headline(topic: string | number, text: string, rank?: "turn" | "step"): void;
declare function toward(topic: string | number, text: string): void;

/** A result of `setTimeout` or `setInterval`. */
type Timer = { readonly name: string };

declare function onRequest(kind: string, answer: (message: any, from: string) => unknown): void;
declare function rpc(to: string, kind: string, message?: unknown, ms?: number): Promise<any>;
declare function quorum(list: Iterable<string>, kind: string, message?: unknown, n?: number): Promise<any[]>;
declare function sleep(ms: number): Promise<void>;
declare function setTimeout(handler: (...values: any[]) => unknown, ms?: number, ...values: unknown[]): Timer;
declare function setInterval(handler: (...values: any[]) => unknown, ms?: number, ...values: unknown[]): Timer;
declare function clearTimeout(timer?: Timer | null): void;
declare function clearInterval(timer?: Timer | null): void;

declare function agree(name: string, values: () => unknown): void;
declare function invariant(name: string, holds: (nodes: ServerState[]) => boolean | string): void;
declare function reportApplied(entries: () => unknown[] | { log: unknown[]; committed: number }): void;
declare function converge(name: string, value: () => unknown): void;
declare function judge(name: string, fault: (call: JudgedCall, calls: JudgedCall[]) => string | false | void): void;

declare function picture(name: string, value: () => unknown): void;
declare function drawing(kind: "ring" | "tree", value: (nodes: ServerState[]) => object): void;
declare function label(kind: string, text: (message: any) => string): void;
declare function role(value: () => string | { name: string; epoch?: number }): void;

declare function protocol(settings: {
  title?: string;
  servers?: number;
  clients?: number;
  calls?: string[];
  count?: number;
  every?: number;
  retries?: boolean;
  timeout?: number;
  promises?: string | string[];
  faults?: string[];
  faulty?: number;
  routine?: string[];
  converges?: string;
  moreCalls?: string[];
  awkward?: string[];
  reads?: string | string[];
  deadline?: number;
  interim?: string | string[];
  survivors?: boolean;
  quiet?: boolean;
}): void;
