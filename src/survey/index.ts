/**
 * @module The public interface of the survey, which finds the objects in which a host differs from a fresh installation.
 *
 * Its coverage was compared on five Debian 12 hosts that public Ansible roles had built, with each tool's default paths.
 * Of the survey's 35 files, `debsums -as` 3.0.2 listed 5, cruft-ng 0.9.54 listed 17 and Enroll 0.9.0 listed 19. Their
 * other output was mostly software and data outside the surveyed paths, and unchanged or generated files.
 */
export type { AccessRoute, HostAccess } from "./access/route.ts";
export { surveyAccess } from "./access/survey-access.ts";
export type { StoredInstance } from "./compare/claims.ts";
export { listNamedPaths } from "./compare/directories.ts";
export type { Finding } from "./finding.ts";
export {
  type HealthCheck,
  type HealthFinding,
  type HealthGap,
  type HostHealth,
  healthChecks,
} from "./health/finding.ts";
export { surveyHealth } from "./health/survey-health.ts";
export { getCronProgram, listFindings } from "./list-findings.ts";
export { groupKeys, isOrphaned, select, selectUnits } from "./select-objects.ts";
export type * from "./survey.ts";
export { surveyHost } from "./survey-host.ts";
