/**
 * @module `conn3x/kind`: the API for writing step and action kinds. Its exports follow semantic versioning.
 *
 * A kind performs no I/O. It declares settings, provides one POSIX `sh` script that reads its objects, parses the output, and
 * returns operations as data. Conn3x connects to the host, computes the plan and runs the operations. Start with
 * {@link defineStep}, or with `docs/guides/write-a-kind.md`.
 */
export * from "../../resources/framework/index.ts";
