/** @module Checks the recorded Jinja results against Ansible. With `RECORD=1`, it records them first. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { jinjaCases, recordPath } from "../../differential/jinja/cases.ts";
import { findTestProgram } from "../programs.ts";
import { evaluateWithAnsible } from "./evaluate-with-ansible.ts";

const program = findTestProgram("ansible-playbook");

it.skipIf(program === undefined)(
  "has recorded the results of Ansible for the Jinja cases",
  { timeout: 300_000 },
  () => {
    const results = evaluateWithAnsible(program!, jinjaCases);
    const actual = Object.fromEntries(jinjaCases.map(({ title }, i) => [title, results[i]]));
    if (process.env.RECORD) writeFileSync(recordPath, `${JSON.stringify(actual, null, 2)}\n`);
    expect(JSON.parse(readFileSync(recordPath, "utf8"))).toEqual(actual);
  },
);
