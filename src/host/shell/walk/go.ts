/**
 * @module Reaches a path safely on a host where other users own directories. `go.sh` describes the rules.
 */
import { plainPath } from "../../../values/host-path.ts";
import { sentOnce } from "../repeated-passages.ts";
import { lines, raw, type Script, script } from "../script.ts";
import ancestorsLibrary from "./ancestors.sh";
import goLibrary from "./go.sh";
import newDirectoryLibrary from "./new-directory.sh";
import printErrorLibrary from "./print-error.sh";
import { squattedParentCheck } from "./squatted-test.ts";

/**
 * Defines the functions of `go.sh`, `ancestors.sh`, `new-directory.sh` and `print-error.sh`, and {@link squattedParentCheck}.
 * The main ones are `c3x_cd DIR`, `c3x_cd_create DIR` and `c3x_cd_parent PATH FOLLOW`. They change the working directory.
 */
export const walk: Script = sentOnce(
  lines([
    raw(goLibrary),
    raw(ancestorsLibrary),
    raw(newDirectoryLibrary),
    raw(printErrorLibrary),
    squattedParentCheck,
  ]),
);

/**
 * Goes to the directory that holds the path, whose name there is `./$c3x_name`. Where that must not be, `c3x_refuse` is called:
 * a function of the script's own, with the reason, that ends it.
 *
 * @param follow whether a symbolic link at the path is followed, where it counts
 * @param parents whether missing directories are made
 */
export const goTo = (path: string, follow: boolean, parents = false): Script =>
  script`c3x_cd_parent ${plainPath(path)} ${follow ? "y" : "n"} ${parents ? "c3x_cd_create" : "c3x_cd"} || c3x_refuse "$c3x_reason"`;

/** Defines the `c3x_refuse` that {@link goTo} calls. It prints the reason as an error about `subject` and exits with status 1. */
export const exitOnRefusal = (subject: string): Script =>
  script`c3x_refuse() { c3x_print_error ${subject} "$1"; exit 1; }`;
