/**
 * @module Facts about links: the type of file at each path, the targets of symbolic links, and whether a hard link shares its
 * target's inode.
 */

import { quoted } from "../../../diagnostics/quoted.ts";
import { lines, raw, script, tidy } from "../../../host/shell/script.ts";
import { sweepBeside } from "../../../host/shell/temporary-files.ts";
import { walk } from "../../../host/shell/walk/go.ts";
import { squattedTest } from "../../../host/shell/walk/squatted-test.ts";
import { groupBy } from "../../../values/group-by.ts";
import { plainPath } from "../../../values/host-path.ts";
import { realPath } from "../../framework/paths/path-facts.ts";
import { AnswerError, type FactQuery, type Found, foundAs } from "../../framework/reading.ts";
import { definite, type Planned } from "../../framework/typed-settings.ts";
import type { LinkSettings } from "./schema.ts";

export type LinkFacts =
  | { readonly kind: "link"; readonly target: string }
  /** `same`: a file that is the target of a hard link. `empty`: a directory. `squatted`: a user's link in a directory like `/tmp`. */
  | { readonly kind: "same" | "file" | "directory" | "empty" | "squatted" | "other" };

/** For messages: `an empty directory`. */
export function describeEntry(facts: LinkFacts): string {
  switch (facts.kind) {
    case "link":
      return `a symbolic link to ${quoted(facts.target)}`;
    case "same":
      return "a hard link to the target";
    case "file":
      return "a file";
    case "empty":
      return "an empty directory";
    case "directory":
      return "a directory that is not empty";
    case "squatted":
      return "a symbolic link of another user, who may have created it in advance and can change it";
    case "other":
      return "neither a file nor a directory";
  }
}

/** A path, and of a hard link its target. */
export type LinkSubject = readonly [path: string, target: string];

/**
 * `c3x_links DIRECTORY NAME TARGET …` prints a word for each name and target (empty: a symbolic link), then, with one
 * `readlink` (busybox's takes one name), where the links lead to; or only `hidden` and why. It looks from inside the directory, which others may be turning
 * to something else. What is below a directory that may not be searched is neither there nor absent. Before the words stands
 * `@` and the directory as it is without links, where that is another.
 */
const functions = raw(`
c3x_links() (
  d=$1 n=$#
  shift
  c3x_cd "$d"
  c3x_r=$?
  case $c3x_r in
    0) r=$c3x_reached ;;
    2) r=$c3x_reached/\${c3x_rest%/} ;;
    *) r=$d ;;
  esac
  case $r in "$d" | *'
'*) ;; *) printf '@%s\\n' "$r" ;; esac
  case $c3x_r in
    1) echo hidden; printf '%s\\n' "$c3x_reason"; exit ;;
    2) while [ $# -gt 0 ]; do echo absent; shift 2; done; exit ;;
  esac
  while [ "$n" -gt 1 ]; do
    p=./$1 h=$2 n=$((n - 2))
    shift 2
    # shellcheck disable=SC2012,SC3013 # ls only shows whether there is an entry. dash, bash and BusyBox have -ef.
    if [ -L "$p" ] && c3x_is_squatted . "$p"; then echo squatted
    elif [ -L "$p" ]; then echo link; set -- "$@" "$p"
    elif [ -d "$p" ]; then if [ -z "$(ls -A -- "$p" 2>/dev/null | head -n 1)" ]; then echo empty; else echo directory; fi
    elif [ -f "$p" ]; then if [ -n "$h" ] && [ "$p" -ef "$h" ]; then echo same; else echo file; fi
    elif [ -e "$p" ]; then echo other
    elif [ -x . ]; then echo absent
    else echo hidden; echo 'is below a directory that the user may not search'; exit; fi
  done
  if [ $# -gt 0 ]; then readlink -- "$@" 2>/dev/null || for p do readlink -- "$p"; done; fi
)`);

/** By the directory that they are in: positions in the list. */
const groups = (
  links: readonly LinkSubject[],
): readonly (readonly [directory: string, at: readonly number[]])[] =>
  [...groupBy(links.keys(), (i) => split(links[i]![0])[0])].map(([directory, at]) => [directory, [...at]]);

function split(path: string): readonly [directory: string, name: string] {
  const plain = plainPath(path);
  const slash = plain.lastIndexOf("/");
  return [plain.slice(0, slash), plain.slice(slash + 1)];
}

export const linkFacts: FactQuery<
  LinkFacts,
  LinkSubject,
  Pick<Planned<LinkSettings>, "path" | "kind" | "target">
> = {
  subject: ({ path, kind, target }) => [path, kind === "hard" ? (definite(target) ?? "") : ""],
  ask: (links, acts) =>
    tidy(
      lines([
        ...(acts ? [sweepBeside(links.map(([path]) => path))] : []),
        walk,
        squattedTest,
        functions,
        ...groups(links).map(
          ([directory, at]) =>
            script`c3x_links ${directory} ${at.flatMap((i) => [split(links[i]![0])[1], links[i]![1]])}`,
        ),
      ]),
    ),
  parse(stdout, links) {
    const answer = stdout.toString("utf8").split("\n");
    const found: Found<LinkFacts>[] = [];
    for (const [directory, at] of groups(links)) {
      const real = answer[0]?.startsWith("@") ? answer.shift()!.slice(1) : directory;
      if (answer[0] === "hidden") {
        const [, why = ""] = answer.splice(0, 2);
        for (const i of at) found[i] = { state: "unreadable", why };
        continue;
      }
      const words = answer.splice(0, at.length);
      const targets = answer.splice(0, words.filter((word) => word === "link").length);
      for (const [n, i] of at.entries())
        found[i] = foundAs(
          foundOf(words[n], words[n] === "link" ? targets.shift() : ""),
          realPath(links[i]![0], `${real}/${split(links[i]![0])[1]}`),
        );
    }
    if (answer.length !== 1 || answer[0] !== "")
      throw new AnswerError("the answer about links has another number of lines than there are links");
    return found;
  },
};

function foundOf(word: string | undefined, target: string | undefined): Found<LinkFacts> {
  if (target === undefined)
    throw new AnswerError("the answer about links has another number of lines than there are links");
  switch (word) {
    case "link":
      return { state: "present", facts: { kind: "link", target } };
    case "same":
    case "file":
    case "directory":
    case "empty":
    case "squatted":
    case "other":
      return { state: "present", facts: { kind: word } };
    case "absent":
      return { state: "absent" };
    default:
      throw new AnswerError(`the answer about links has "${word}"`);
  }
}
