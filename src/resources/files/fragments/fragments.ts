/**
 * @module `conn3x_fragments`: a file that is assembled from parts.
 *
 * Faults of Ansible's `assemble` and Puppet's `concat` that it avoids: two lines run together where a part lacks its last line
 * end; an editor's backup or a `.dpkg-old` assembled as well; the file itself taken for one of its parts; a file emptied because
 * the directory is missing; parts that stay on the host after they left the configuration.
 *
 * Reported in ansible/ansible#6353.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { Operation } from "../../framework/operation.ts";
import {
  exactPrincipals,
  importPath,
  namedOwners,
  observeMetadata,
  pathId,
  setting,
} from "../../framework/paths/settings.ts";
import { refuseSquattedFile } from "../../framework/paths/squatted.ts";
import type { Found } from "../../framework/reading.ts";
import { checkWrite } from "../../framework/text/file-part.ts";
import { planRendered } from "../../framework/text/rendered.ts";
import { textOf, withheldText } from "../../framework/text/text-file.ts";
import { cannotEdit, removeText, writeOptionsOf, writeText } from "../../framework/text/write.ts";
import { type FragmentFacts, type FragmentSubject, fragmentFacts, otherParts } from "./facts.ts";
import { fragmentsSchema, renderedFrom } from "./schema.ts";

export const fragmentsKind: StepKind<FragmentFacts, FragmentSubject> = {
  role: "step",
  name: "fragments",
  type: "conn3x_fragments",
  example: String.raw`step "motd" {
  fragments {
    path      = "/etc/motd"
    separator = "\n"
    parts = {
      "10-welcome" = "Welcome."
      "90-contact" = "Questions: ops@example.com"
    }
  }
}`,
  schema: fragmentsSchema,
  id: pathId,
  imported: importPath,
  check: checkSources,
  facts: fragmentFacts,
  closer: otherParts,
  isOurs: ({ content }) => content !== undefined,
  observe,
  exact: ({ file }, observed) => (file === undefined ? {} : exactPrincipals(file, observed)),
  plan,
  planCheck: (object, found) =>
    found.state === "present" ? checkWrite(object, found.facts, operate(object, found)) : [],
  shown: {
    details: (before) => (before.assembled === false ? [["~", "the file differs from its parts"]] : []),
  },
  asFound: ["directory"],
  needs: namedOwners,
  exclusive: pathId.of,
  operate,
  remove: (prior, found) =>
    found.state === "present"
      ? removeText(found.facts, writeOptionsOf(prior))
      : [cannotEdit(String(prior.path), found)],
};

function checkSources({ parts, directory }: PlainObject): readonly Diagnostic[] {
  if (parts !== null || directory !== null) return [];
  return [
    errorDiagnostic("missing-argument", "Missing parts", "Set parts, directory, or both.", {
      attribute: at("parts"),
    }),
  ];
}

function assemble(object: PlainObject, others: FragmentFacts["others"] = new Map()): Buffer {
  const ours = Object.entries(object.parts ?? {}).map(
    ([name, text]) => [name, Buffer.from(String(text))] as const,
  );
  const parts = [...new Map([...others, ...ours])]
    .sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
    .flatMap(([, part]) => (part.length === 0 ? [] : [ended(part)]));
  const [header, separator] = ["header", "separator"].map((name) =>
    ended(Buffer.from(setting(object, name) ?? "")),
  );
  return Buffer.concat([header!, ...parts.flatMap((part, i) => (i === 0 ? [part] : [separator!, part]))]);
}

const ended = (text: Buffer): Buffer =>
  text.length === 0 || text.at(-1) === 0x0a ? text : Buffer.concat([text, Buffer.from("\n")]);

function plan(diff: ResourceDiff): void {
  if (!diff.isKnown("directory")) {
    diff.setNewComputed("rendered");
    diff.setNewComputed("assembled");
  } else if (diff.get("directory") === null) {
    planRendered(diff, { from: renderedFrom, render: (settings) => assemble(settings).toString() });
    diff.setNew("assembled", null);
  } else {
    const isEdited = [...renderedFrom, "pattern", "triggers"].some((name) => diff.hasChange(name));
    diff.setNew("rendered", null);
    if (isEdited || !diff.isTheirs("directory")) diff.setNew("assembled", true);
  }
}

function observe(facts: FragmentFacts, object: PlainObject): PlainObject {
  const { file, content, others, problem } = facts;
  const seen = { ...object, ...(file && observeMetadata(file, object)) };
  if (object.directory !== null)
    return {
      ...seen,
      assembled: problem === undefined && content?.equals(assemble(object, others)) === true,
    };
  if (object.parts === null) return seen;
  return { ...seen, rendered: withheldText(facts, object.rendered ?? "") ?? textOf(facts) };
}

function operate(want: PlainObject, found: Found<FragmentFacts>, prior?: PlainObject): readonly Operation[] {
  const options = { ...writeOptionsOf(want), parents: true };
  if (found.state !== "present") return [cannotEdit(options.path, found)];
  const { content, others, problem } = found.facts;
  if (problem !== undefined) {
    const detail = `On the host, ${options.path} is left as it is: ${problem}.`;
    return [{ do: "refuse", code: "file-assembly-blocked", summary: "Cannot assemble the file", detail }];
  }
  const squatted = refuseSquattedFile(options.path, found.facts.file, want);
  if (squatted) return [squatted];
  const isLeftToHost = want.rendered === null && want.assembled === null && prior?.assembled !== true;
  return writeText(found.facts, (isLeftToHost && content) || assemble(want, others), options);
}
