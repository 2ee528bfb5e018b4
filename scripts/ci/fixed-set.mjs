/** @module The test files that the gate runs for every commit. */
import { findTestFiles, tiers } from "./test-files.mjs";

export const fixedSet = findTestFiles([
  ...tiers.unit,
  "test/integration/repo",
  "test/integration/compiler/circuits",
  "test/integration/cli/exit-codes",
  "test/e2e/lab/offline",

  // The contract of the kinds. `jobs.mjs` adds the life cycle of each kind on a lab host.
  "test/contract/kinds",
  "test/contract/lifecycle",
  "test/contract/wire",

  // Lost data
  "test/contract/foreign-content",
  "test/contract/import",
  "test/contract/killed-creates",
  "test/contract/killed-deletes",
  "test/contract/ownership",
  "test/integration/fleet/kill-safety",
  "test/integration/kinds/directory-purge",
  "test/integration/shell/remove-tree",
  "test/e2e/engines/lifecycle",
  "test/e2e/faults/lost-connection",
  "test/e2e/kinds/shared-homes",
  "test/e2e/kinds/tree-removal",
  "test/e2e/removal/modified-content",

  // Lost access
  "test/contract/key-rotation",
  "test/e2e/claims/access-handover",
  "test/e2e/logins/current-login",
  "test/e2e/logins/guards",
  "test/e2e/network/nftables",
  "test/e2e/removal/account-access",
  "test/e2e/stories/plain-edits",

  // Lost handlers
  "test/contract/interrupted-run",
  "test/contract/killed-updates",
  "test/contract/pending-notifications",
  "test/integration/engine/interruption.property",
  "test/e2e/engines/embedded-revision",
  "test/e2e/faults/change-records",
  "test/e2e/stories/edits",

  // Broken services
  "test/e2e/stories/bad-commits",

  // Leaked secrets
  "test/contract/secrets",
  "test/contract/write-only",
  "test/e2e/secrets/failure-output",
  "test/e2e/secrets/planted-secrets",
  "test/e2e/secrets/readable-files",

  // Attacks
  "test/integration/kinds/directory-recurse",
  "test/integration/ssh/login",
  "test/e2e/attacks/controller",
  "test/e2e/attacks/files",
  "test/e2e/attacks/files-swapped",
  "test/e2e/attacks/home-traps",
  "test/e2e/attacks/paths/prepared",
  "test/e2e/attacks/paths/swapped",
  "test/e2e/attacks/paths/table",
  "test/e2e/attacks/paths/table-parents",
  "test/e2e/attacks/paths/users-directory",
  "test/e2e/attacks/validate",

  // Upgrades
  "test/engines/cli/frozen-releases",
  "test/e2e/engines/frozen-releases",

  // Updates of dependencies
  "test/integration/cli/loaded-code",
  "test/integration/ssh/ssh2-patches",

  // OpenTofu, Terraform and Temporal
  "test/e2e/engines/handlers",
  "test/e2e/engines/data-sources",
  "test/e2e/fleet/worker-secrets",
]);
