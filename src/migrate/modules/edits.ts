/** @module Translates the modules that edit a part of a text file. */
import { compileGoRegExp, isGoRegExp } from "../../lang/regexp/go-regexp.ts";
import { type Expr, literal, literalValue, template } from "../expression/expr.ts";
import { and, conditional, equals, mapValue, not, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import {
  forbid,
  hasSample,
  isEmpty,
  isPossible,
  isSet,
  isTrue,
  onlyIf,
  takeDefaults,
  takeNonEmpty,
  takePresence,
  takeRequired,
} from "./parameters/choices.ts";
import {
  permissionsStep,
  takeFileAttributes,
  takePath,
  takeWriteSettings,
} from "./parameters/file-attributes.ts";
import { convertReplacement, takeRegExp } from "./parameters/python-regexp.ts";
import { editOutline, matchParts, outline, quoteRegExp, textIfSet } from "./parameters/strings.ts";

/**
 * Takes the parameters that all edits share, and returns the step for the edit and the one for the file's permissions.
 *
 * @param part the strings that identify the edited part within the file
 */
function editSteps(
  task: ModuleTask,
  kind: string,
  own: Settings,
  part: readonly (Expr | undefined)[],
  state?: Expr,
): readonly StepDraft[] {
  const path = takePath(task, "path", "dest", "destfile", "name");
  takeDefaults(task, { encoding: "utf-8" });
  const attributes = takeFileAttributes(task);
  const varying = [path, ...part].filter((one) => task.dependsOnItem(one)).map((one) => orElse(one, ""));
  const key =
    varying.length === 0
      ? undefined
      : template(...varying.flatMap((one, at) => (at === 0 ? [one] : [":", one])));
  const initial = kind === "line" || !own.create ? {} : { create_mode: attributes.mode };
  const settings = { path, ...own, ...initial, state, follow: true, ...takeWriteSettings(task) };
  const mayBeMissing = state !== undefined && isPossible(equals(state, "absent"));
  return [
    { kind, settings, key, isOrdered: !task.dependsOnItem(path) && literalValue(state) !== "absent" },
    ...permissionsStep(path, attributes, { ignore_missing: mayBeMissing || undefined }).map((step) => ({
      ...step,
      key,
    })),
  ];
}

/** Takes the position of new lines. Ansible uses the last match of either pattern, unless `usesFirst` is true. */
function takeAnchors(task: ModuleTask, usesFirst: Expr): Settings {
  const [after, before] = ["insertafter", "insertbefore"].map((name) => takeRegExp(task, "line", name));
  const isPattern = (anchor: Expr | undefined) =>
    anchor ? and(isSet(anchor), not(equals(anchor, "EOF")), not(equals(anchor, "BOF"))) : literal(false);
  if (literalValue(after) === "BOF") return { insert_before: "BOF" };
  const hasBefore = isPossible(isPattern(before));
  const needsMatch = hasBefore
    ? literalValue(usesFirst) !== true
    : isPossible(and(usesFirst, isPattern(after)));
  return {
    insert_after: literalValue(after) === "EOF" ? undefined : after,
    insert_before: literalValue(before) === "EOF" ? undefined : before,
    insert_match: needsMatch ? conditional(usesFirst, "first", "last") : undefined,
  };
}

const lineinfile: ModuleTranslator = {
  names: ["lineinfile"],
  becomes: "`line`, and `permissions` for `mode`, `owner` and `group`.",
  translate(task) {
    const state = takePresence(task);
    const search = task.takeString("search_string");
    const regexp = takeRegExp(task, "line", "regexp", "regex") ?? (search && quoteRegExp(search));
    const backrefs = task.takeBool("backrefs");
    const given = task.takeString("line", "value");
    const text = given && (literalValue(backrefs) === true ? convertReplacement(given) : given);
    // Ansible adds a line ending only if it is missing when it replaces a line.
    const line =
      text && regexp ? mapValue(text, (one) => editOutline(one, (all) => all.replace(/\n$/, ""))) : text;
    if (line && (outline(line).includes("\n") || hasSample(task, line, /\n/)))
      task.manual("The parameter line contains a line break. Use a block step, or one step for each line.");
    const usesFirst = isTrue(task.takeBool("firstmatch"));
    const replaces = and(isSet(regexp), not(equals(orElse(state, "present"), "absent")));
    forbid(
      task,
      and(usesFirst, replaces),
      "With firstmatch, Ansible replaces the first matching line, and a line step replaces the last one. Remove firstmatch if only one line can match.",
    );
    if (regexp && isPossible(replaces) && !backrefs && missesLine(regexp, line))
      task.differ("replaced-match");
    const settings = {
      regexp,
      line,
      backrefs,
      ...takeAnchors(task, usesFirst),
      create: task.takeBool("create"),
    };
    return editSteps(
      task,
      "line",
      settings,
      [task.dependsOnItem(regexp) && !regexp?.nullable ? regexp : line],
      state,
    );
  },
};

function missesLine(regexp: Expr, line: Expr | undefined): boolean {
  const [pattern, text] = [literalValue(regexp), literalValue(line)];
  if (typeof pattern !== "string" || typeof text !== "string") return false;
  const compiled = compileGoRegExp(pattern);
  return isGoRegExp(compiled) && !compiled.test(text);
}

/** Splits Ansible's marker into the marker and the name of a `block` step. */
function splitMarker(task: ModuleTask, marker: Expr): { marker: Expr; name: Expr } {
  const [start, name, end] = matchParts(marker, /^(.*\{mark\}\s*)(\S.*?)(\s*(?:-->|\*\/)?\s*)$/) ?? [];
  if (start && name && end) return { marker: template(start, "{name}", end), name };
  const [comment, label, mark] = matchParts(marker, /^([^\w\0]*?\s*)(\S.*?)(\s*\{mark\}\s*)$/) ?? [];
  if (comment && label && mark) return { marker: template(comment, "{name}", mark), name: label };
  return task.manual("The marker must contain {mark} and a name. Write the block step by hand.");
}

const blockinfile: ModuleTranslator = {
  names: ["blockinfile"],
  becomes: "`block` with Ansible's markers, and `permissions` for `mode`, `owner` and `group`.",
  translate(task) {
    takeDefaults(task, {
      marker_begin: "BEGIN",
      marker_end: "END",
      append_newline: false,
      prepend_newline: false,
    });
    const { marker, name } = splitMarker(
      task,
      orElse(task.takeString("marker"), "# {mark} ANSIBLE MANAGED BLOCK"),
    );
    const content = orElse(task.takeString("block", "content"), "");
    // Ansible removes a block whose content is empty.
    const state = conditional(isEmpty(content), "absent", takePresence(task) ?? null);
    const anchors = takeAnchors(task, literal(false));
    if (Object.values(anchors).some((one) => typeof one === "object" && one && outline(one).includes("(?m)")))
      task.manual(
        "A block step cannot be positioned with a pattern that spans lines. Use a pattern for one line.",
      );
    const settings = {
      name,
      marker,
      content: literalValue(state) === "absent" ? undefined : content,
      ...anchors,
      create: task.takeBool("create"),
    };
    return editSteps(task, "block", settings, [name], literalValue(state) === null ? undefined : state);
  },
};

const replace: ModuleTranslator = {
  names: ["replace"],
  becomes: "`replace`. A replacement that would change the file in every run is an error.",
  translate(task) {
    // In these two patterns, Ansible lets the dot match line endings, and the anchors match only at the ends of the file.
    const [after, before] = ["after", "before"].map((name) => {
      const pattern = takeRegExp(task, "file", name);
      return (
        pattern && mapValue(pattern, (one) => (/[.^$\0]/.test(outline(one)) ? template("(?s-m)", one) : one))
      );
    });
    const regexp = takeRegExp(task, "file", "regexp");
    const replacement = convertReplacement(orElse(task.takeString("replace"), ""));
    return editSteps(task, "replace", { regexp, replacement, after, before }, [regexp]);
  },
};

const iniFile: ModuleTranslator = {
  names: ["ini_file"],
  becomes: "`ini`, for one option.",
  translate(task) {
    takeDefaults(task, { exclusive: true, follow: true });
    task.differ("text-layout", "Commented-out options are kept, and blank lines and spacing can differ.");
    const [section, key, state] = [
      takeNonEmpty(task, "section"),
      takeRequired(task, "option"),
      takePresence(task),
    ];
    const [value, values] = [task.takeString("value"), task.takeList("values")];
    const isBare = and(isTrue(task.takeBool("allow_no_value")), not(isSet(value)), not(isSet(values)));
    const separator = conditional(
      isBare,
      "",
      conditional(isTrue(task.takeBool("no_extra_spaces")), "=", " = "),
    );
    const isPresent = not(equals(orElse(state, "present"), "absent"));
    const written = {
      value: onlyIf(isPresent, conditional(isBare, "", value ?? null)),
      values: onlyIf(isPresent, values),
      separator: onlyIf(isPresent, separator),
      create: onlyIf(isPresent, orElse(task.takeBool("create"), true)),
    };
    return editSteps(task, "ini", { section, key, ...written }, [section, key], state);
  },
};

const pamLimits: ModuleTranslator = {
  names: ["pam_limits"],
  becomes: "`line` in the same file.",
  translate(task) {
    takeDefaults(task, { use_min: false, use_max: false });
    const [domain, type, item] = [
      takeRequired(task, "domain"),
      takeRequired(task, "limit_type"),
      takeRequired(task, "limit_item"),
    ];
    const comment = textIfSet(takeNonEmpty(task, "comment"), (text) => template("\t#", text));
    const settings = {
      path: orElse(task.takeString("dest"), "/etc/security/limits.conf"),
      regexp: template("^\\s*", quoteRegExp(domain), "\\s+", type, "\\s+", item, "\\s"),
      line: template(domain, "\t", type, "\t", item, "\t", takeRequired(task, "value"), comment),
      create: true,
      ...takeWriteSettings(task),
    };
    return [{ kind: "line", settings, key: template(domain, " ", type, " ", item), isOrdered: true }];
  },
};

const kernelBlacklist: ModuleTranslator = {
  names: ["kernel_blacklist"],
  becomes: "`line` in the same file.",
  translate(task) {
    const name = takeRequired(task, "name");
    const path = orElse(task.takeString("blacklist_file"), "/etc/modprobe.d/blacklist-ansible.conf");
    const settings = { path, line: template("blacklist ", name), create: true, state: takePresence(task) };
    return [{ kind: "line", settings, key: name, isOrdered: true }];
  },
};

export const editTranslators: readonly ModuleTranslator[] = [
  lineinfile,
  blockinfile,
  replace,
  iniFile,
  pamLimits,
  kernelBlacklist,
];
