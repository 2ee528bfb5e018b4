/**
 * @module `conn3x_file`: a regular file with given content.
 *
 * Faults of its peers that it avoids: names with blanks or quotes break a command (pyinfra-dev/pyinfra#601); the umask decides
 * the mode (ansible/ansible#9902); a secret is readable for a moment (#67794); an owner as a number is a change on every run
 * (saltstack/salt#24169).
 */

import type { StepKind } from "../../framework/kind.ts";
import { pathInSeries } from "../../framework/paths/series.ts";
import { exactPrincipals, importPath, pathId } from "../../framework/paths/settings.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import {
  checkFilePlan,
  type FileFacts,
  fileFacts,
  isFile,
  removeFile,
} from "../../framework/paths/whole-file.ts";
import { leftRunningBy } from "../../framework/systemd-units.ts";
import { checkBody, planHash } from "./content.ts";
import { copiedContents } from "./copied.ts";
import { differingContent, observeFile } from "./facts.ts";
import { needsOfFile } from "./needs.ts";
import { operateFile } from "./operate.ts";
import { fileSchema } from "./schema.ts";

export const fileKind: StepKind<FileFacts, PathSubject> = {
  role: "step",
  name: "file",
  type: "conn3x_file",
  example: `step "config" {
  file {
    path    = "/etc/nginx/nginx.conf"
    content = "# \${host.name}\\n"
    owner   = "root"
    mode    = "0644"
  }
}`,
  schema: fileSchema,
  id: pathId,
  imported: importPath,
  check: checkBody,
  localFiles: ["source"],
  facts: fileFacts,
  closer: differingContent,
  isOurs: isFile,
  observe: observeFile,
  exact: (facts, observed) => (facts.kind === "dangling" ? {} : exactPrincipals(facts, observed)),
  fingerprint: (facts) => (facts.kind === "file" ? facts.sha256 : undefined),
  plan: planHash,
  contents: copiedContents,
  planCheck: checkFilePlan,
  // A link to nothing that is followed is written through.
  besides: (facts) =>
    facts.kind === "dangling" && facts.followed !== true
      ? { text: ["removes a symbolic link that is in its place"], removes: [] }
      : undefined,
  needs: needsOfFile,
  exclusive: pathId.of,
  series: pathInSeries(),
  leftover: ({ path }) => leftRunningBy(String(path)),
  operate: operateFile,
  remove: removeFile,
};
