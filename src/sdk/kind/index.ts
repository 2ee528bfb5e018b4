/**
 * @module `conn3x/kind`: the API for writing custom step and handler types, which are called kinds. Its exports follow
 * semantic versioning.
 *
 * A kind does not perform I/O itself. It declares settings, provides a POSIX `sh` script that inspects the host, parses
 * the script's output, and returns a list of operations. Conn3x connects to the host, computes the plan and runs the
 * operations. Start with {@link defineStep} or `docs/guides/write-a-kind.md`.
 */
export * from "../../resources/framework/index.ts";
