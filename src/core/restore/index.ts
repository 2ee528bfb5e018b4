/**
 * @module The public interface of `restore_on_failure` (rule C24). A step uses `save-old-versions.ts` around its change, and
 * `createHandlerRestore` wraps a handler's run. See "Restoring files" in docs/dev/architecture.md.
 */

export {
  attributeToRestore,
  findRestoredMarker,
  getRestoreName,
  getStoreName,
  listOverwrittenStores,
  listRemovalMarkers,
  listRestoringHandlers,
  listStores,
  notifiesRemoteHandler,
  savesFiles,
  savesRemoval,
} from "../objects/restorable-step.ts";
export { abandonHandler, discardOrphanedFiles, finishHandler } from "./finish-handler.ts";
export { createHandlerRestore, type HandlerRestore, prepareNextHandler } from "./handler-restore.ts";
export { restoreUnfinished } from "./restore-on-failure.ts";
export type { RestoringHandler } from "./restore-records.ts";
export {
  hasMigrationRecord,
  hasRestoredService,
  isRestoreRequested,
  recordHandler,
  sendStoreRequest,
} from "./restoring-handlers.ts";
export { removeReturnedEdits } from "./returned-edits.ts";
export { describeReturnedFiles } from "./returned-files.ts";
export {
  prepareSave,
  recordLeftVersions,
  recordNewVersions,
  type SaveSender,
  saveForLaterEdits,
  saveOldVersions,
} from "./save-old-versions.ts";
export { watchFailures } from "./watch-failures.ts";
