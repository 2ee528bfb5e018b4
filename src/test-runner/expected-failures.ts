/**
 * @module Compares the errors of a run with its `expect_failures`. An error belongs to the block that it points into,
 * and to the step or handler that it names, because errors such as a failed validation have no source range.
 */
import { isLoginFailure } from "../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { subjectFromAddress } from "../engine/index.ts";
import type { Block } from "../lang/hcl/syntax-tree.ts";
import type { TestedModule } from "./module-call.ts";
import { checkableBlocks, type ExpectedFailure } from "./test-file.ts";
import { failedCheckCode } from "./test-state.ts";

export interface FailureComparison {
  /** The diagnostics that were not expected. As in OpenTofu, a failed `check` block is an error in a test. */
  readonly unexpected: readonly Diagnostic[];
  /** One error for each expected failure that did not occur. */
  readonly missing: readonly Diagnostic[];
}

export function compareFailures(
  expected: readonly ExpectedFailure[],
  module: TestedModule,
  reported: readonly Diagnostic[],
): FailureComparison {
  const listBlocks = ({ items }: Block["body"]): readonly Block[] =>
    items.flatMap((item) =>
      item.kind !== "block" ? [] : item.type === "circuit" ? listBlocks(item.body) : item,
    );
  const blocks = module.configuration.sources.flatMap(({ body }) => listBlocks(body));
  const diagnostics = reported.map(
    (one): Diagnostic => (one.code === failedCheckCode ? { ...one, severity: "error" } : one),
  );
  const matched = new Set<Diagnostic>();
  const missing = expected.flatMap(({ root, name, range }) => {
    const own = blocks.filter(
      ({ type, labels }) => type === checkableBlocks.get(root) && labels[0]?.value === name,
    );
    const errors = diagnostics.filter(
      (one) =>
        one.severity === "error" &&
        // A failed connection names the step that needed it, but does not test that step.
        !isLoginFailure(one) &&
        (own.some((block) => pointsInto(one, block)) || isAbout(one, root, `${module.name}/${name}`)),
    );
    for (const error of errors) matched.add(error);
    const detail =
      own.length === 0
        ? `The module does not declare ${root}.${name}.`
        : `${root}.${name} was expected to fail, but did not.`;
    return errors.length > 0
      ? []
      : errorDiagnostic("missing-expected-failure", "Missing expected failure", detail, { range });
  });
  return { unexpected: diagnostics.filter((one) => !matched.has(one)), missing };
}

const pointsInto = ({ range }: Diagnostic, { file, start, end }: Block): boolean =>
  range?.file.name === file.name && range.start >= start && range.start < end;

function isAbout({ address }: Diagnostic, role: string, member: string): boolean {
  const subject = address === undefined ? undefined : subjectFromAddress(address);
  return subject?.role === role && subject.member === member;
}
