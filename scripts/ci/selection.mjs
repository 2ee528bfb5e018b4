/** @module Converts the arguments of `.ci/run` to a selection of tests. */
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { addImporters } from "./affected-tests.mjs";
import { fixedSet } from "./fixed-set.mjs";
import { findOutdatedWording, listDiffs } from "./removed-phrases.mjs";
import { listSlices } from "./slices.mjs";
import { findTestFiles, isIn, outsideGate, root, testFiles, tiers, unstableFolder } from "./test-files.mjs";

export const usage = `Usage: .ci/run [OPTION]… [FILE OR FOLDER]…

Without a selection, runs the gate: the fixed set, the slice of the current commit, and --reworded.
Selections can be combined.

  --fixed     Select the checks and the fixed set.
  --slice N   Select slice N. N-M selects a range, and N- continues to the last slice.
  --reworded  Select the tests that expect a phrase which the last 50 commits have removed from the product.
  --matrix    Select the contract suite on the additional host profiles, and the other tests on Debian unstable.
  --vm        Select the tests on the virtual machine.
  --all       Select all of the above.
  --list      Print the selected files instead of running them.
  --record    Update test/durations.json after the run.

Paths are relative to the repository. CONN3X_TEST_SEED sets the seed of the random tests.
`;

/**
 * @typedef {object} Selection
 * @property {string} title names the selected parts
 * @property {string[]} files the files that run in full
 * @property {boolean} hasFixedSet
 * @property {boolean} hasMatrix
 */

/**
 * @param {string[]} args
 * @param {string} commit the commit ID, which selects the gate's slice
 * @returns {Selection & { help?: boolean, list?: boolean, record?: boolean }}
 * @throws Error for an unknown option, slice or path
 */
export function parseSelection(args, commit) {
  const flags = ["fixed", "reworded", "matrix", "vm", "all", "list", "record", "help"].map((name) => [
    name,
    { type: "boolean" },
  ]);
  const options = { ...Object.fromEntries(flags), slice: { type: "string", multiple: true } };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const { help, list, record, ...given } = values;
  const paths = positionals.map((path) => relative(root, path));
  const slices = listSlices();
  const gate = {
    fixed: true,
    reworded: true,
    slice: [`${(Number.parseInt(commit.slice(0, 8), 16) % slices.length) + 1}`],
  };
  const everything = { fixed: true, slice: ["1-"], matrix: true, vm: true };
  const isGate = Object.keys(given).length + paths.length === 0;
  const {
    fixed = false,
    slice = [],
    reworded,
    matrix = false,
    vm,
  } = isGate ? gate : given.all ? everything : given;
  const parts = [
    fixed && ["the fixed set", fixedSet],
    ...slice.map((range) => selectSlices(slices, range)),
    reworded && ["the tests of reworded messages", selectReworded()],
    matrix && ["the host matrix", findTestFiles([unstableFolder])],
    vm && ["the virtual machine", findTestFiles(tiers.vm)],
    ...paths.map((path) => [path, findTestFiles([path])]),
  ].filter(Boolean);
  const title = parts.map(([name]) => name).join(", ");
  const files = [...new Set(parts.flatMap(([, selected]) => selected))];
  return { title, files, hasFixedSet: fixed, hasMatrix: matrix, help, list, record };
}

let rewordedCode;

/** A fixed number of commits is searched, because the gate does not know which of them it has already tested. */
function selectReworded() {
  rewordedCode ??= addImporters(findOutdatedWording(listDiffs("--max-count=50")));
  return testFiles.filter((file) => rewordedCode.has(file) && !isIn(file, outsideGate));
}

/** Returns the title and the files of a range of slices. */
function selectSlices(slices, range) {
  const [, start, end = start] = /^(\d+)(?:-(\d*))?$/.exec(range) ?? [];
  const [first, last] = [Number(start), Number(end || slices.length)];
  if (!(first >= 1 && first <= last && last <= slices.length))
    throw new Error(`Invalid slice "${range}". This commit has the slices 1 to ${slices.length}.`);
  const name = first === last ? `slice ${first}` : `slices ${first} to ${last}`;
  return [`${name} of ${slices.length}`, slices.slice(first - 1, last).flat()];
}
