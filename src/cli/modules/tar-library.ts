/** @module The entry point of the separate bundle with the tar parser, which only `conn3x init` loads. */
export { Parser } from "tar/parse";
