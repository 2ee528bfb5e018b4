/** @module Implements the string functions for changing case, trimming, splitting, joining and replacing. */

import { iterateCharacters } from "../../../diagnostics/grapheme-clusters.ts";
import { divideString } from "../../../values/secrets/division.ts";
import { boolType, listOf, numberType, stringType } from "../../../values/type.ts";
import { boolValue, listValue, stringValue, Unknown, unknownValue } from "../../../values/value.ts";
import { leadingWhiteSpace, trimEnd } from "../../hcl/scan/characters.ts";
import { compileGoRegExp, expandReplacement, type GoRegExp, isGoRegExp } from "../../regexp/go-regexp.ts";
import { type EagerFunction, functionError } from "../function-definition.ts";
import {
  elements,
  integerArgument,
  invalidPatternError,
  parameter,
  stringArgument,
  stringFunction,
} from "./arguments.ts";
import { divideJoined, divideTrimmed } from "./divide-strings.ts";
import { lower, title, upper } from "./letter-case.ts";

function trimSet(value: string, cutset: string): string {
  const cut = new Set(cutset);
  const points = [...value];
  let start = 0;
  let end = points.length;
  while (start < end && cut.has(points[start]!)) start++;
  while (end > start && cut.has(points[end - 1]!)) end--;
  return points.slice(start, end).join("");
}

const trimStart = (value: string): string => value.slice(leadingWhiteSpace(value));

function chomp(value: string): string {
  let end = value.length;
  while (end > 0 && (value[end - 1] === "\n" || value[end - 1] === "\r")) end--;
  return value.slice(0, end);
}

function indent(spaces: number, value: string): string {
  return value.replaceAll("\n", `\n${" ".repeat(spaces)}`);
}

/**
 * Replaces every occurrence of a substring. An empty substring matches before each character and at the end of the
 * string.
 */
function replacePlain(value: string, part: string, replacement: string): string {
  if (part !== "") return value.split(part).join(replacement);
  return replacement + [...value].map((character) => character + replacement).join("");
}

function replaceMatches(value: string, pattern: GoRegExp, replacement: string): string {
  const parts: string[] = [];
  let end = 0;
  for (const match of pattern.matches(value)) {
    parts.push(value.slice(end, match.start), expandReplacement(replacement, match));
    end = match.end;
  }
  return parts.join("") + value.slice(end);
}

const stringPredicate = (
  name: string,
  param: string,
  predicate: (value: string, part: string) => boolean,
): EagerFunction => ({
  name,
  params: [parameter("str", stringType), parameter(param, stringType)],
  returnType: boolType,
  call: ([value, part]) => boolValue(predicate(stringArgument(value), stringArgument(part))),
});

/** The `startswith` function. It can return a known result for an unknown string whose prefix is known. */
const startswith: EagerFunction = {
  name: "startswith",
  params: [parameter("str", stringType, { allowUnknown: true }), parameter("prefix", stringType)],
  returnType: boolType,
  call: ([value, prefixValue]) => {
    const prefix = stringArgument(prefixValue);
    if (!(value!.data instanceof Unknown)) return boolValue(stringArgument(value).startsWith(prefix));
    const known = value!.data.refinement?.prefix ?? "";
    if (known.startsWith(prefix)) return boolValue(true);
    return prefix.startsWith(known) ? unknownValue(boolType, { notNull: true }) : boolValue(false);
  },
};

export const stringFunctions: readonly EagerFunction[] = [
  stringFunction("upper", ["str"], upper),
  stringFunction("lower", ["str"], lower),
  stringFunction("title", ["str"], title),
  {
    ...stringFunction("trimspace", ["str"], (value) => trimEnd(trimStart(value))),
    divide: ([value]) => divideTrimmed(value!, trimEnd, trimStart),
  },
  stringFunction("trim", ["str", "cutset"], trimSet),
  stringFunction("trimprefix", ["str", "prefix"], (value, prefix) =>
    value.startsWith(prefix) ? value.slice(prefix.length) : value,
  ),
  stringFunction("trimsuffix", ["str", "suffix"], (value, suffix) =>
    value.endsWith(suffix) ? value.slice(0, value.length - suffix.length) : value,
  ),
  { ...stringFunction("chomp", ["str"], chomp), divide: ([value]) => divideTrimmed(value!, chomp) },
  stringFunction("strrev", ["str"], (value) => [...iterateCharacters(value)].reverse().join("")),
  startswith,
  stringPredicate("endswith", "suffix", (value, suffix) => value.endsWith(suffix)),
  stringPredicate("strcontains", "substr", (value, part) => value.includes(part)),
  {
    name: "substr",
    params: [parameter("str", stringType), parameter("offset", numberType), parameter("length", numberType)],
    returnType: stringType,
    call: ([value, offsetValue, lengthValue]) => {
      const offset = integerArgument(offsetValue, 1);
      const length = integerArgument(lengthValue, 2);
      if (typeof offset === "object") return offset;
      if (typeof length === "object") return length;
      const all = [...iterateCharacters(stringArgument(value))];
      const start = offset < 0 ? Math.max(0, all.length + offset) : offset;
      // With a negative offset and a length of zero, OpenTofu returns the rest of the string.
      const toEnd = length < 0 || (length === 0 && offset < 0);
      return stringValue(all.slice(start, toEnd ? undefined : start + length).join(""));
    },
  },
  {
    name: "indent",
    params: [parameter("spaces", numberType), parameter("str", stringType)],
    returnType: stringType,
    call: ([spacesValue, value]) => {
      const spaces = integerArgument(spacesValue, 0, 0, 10_000);
      return typeof spaces === "object" ? spaces : stringValue(indent(spaces, stringArgument(value)));
    },
    divide: ([spaces, value]) =>
      spaces!.marks?.size
        ? undefined
        : divideString(value!).map((part) => indent(Number(spaces!.data), part)),
  },
  {
    name: "split",
    params: [parameter("separator", stringType), parameter("str", stringType)],
    returnType: listOf(stringType),
    call: ([separator, value]) => {
      const parts =
        stringArgument(separator) === ""
          ? [...stringArgument(value)]
          : stringArgument(value).split(stringArgument(separator));
      return listValue(stringType, parts.map(stringValue));
    },
  },
  {
    name: "join",
    params: [parameter("separator", stringType)],
    variadic: parameter("lists", listOf(stringType)),
    returnType: stringType,
    call: ([separator, ...lists]) => {
      if (lists.length === 0) return functionError("at least one list is required");
      const parts: string[] = [];
      for (const [position, list] of lists.entries()) {
        for (const [index, element] of elements(list).entries()) {
          if (element.data === null) {
            return functionError(`element ${index} is null; cannot concatenate null values`, position + 1);
          }
          parts.push(stringArgument(element));
        }
      }
      return stringValue(parts.join(stringArgument(separator)));
    },
    divide: divideJoined,
  },
  {
    name: "replace",
    params: ["str", "substr", "replace"].map((name) => parameter(name, stringType)),
    returnType: stringType,
    call: (args) => {
      const [value = "", part = "", replacement = ""] = args.map(stringArgument);
      if (part.length < 2 || !part.startsWith("/") || !part.endsWith("/")) {
        return stringValue(replacePlain(value, part, replacement));
      }
      const pattern = compileGoRegExp(part.slice(1, -1));
      return isGoRegExp(pattern)
        ? stringValue(replaceMatches(value, pattern, replacement))
        : invalidPatternError(pattern, 1);
    },
  },
];
