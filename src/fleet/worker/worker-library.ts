/** @module The entry point of the optional package `conn3x-worker`, which contains the Temporal SDK for workers. */
import { join } from "node:path";

export { ApplicationFailure, Context } from "@temporalio/activity";
export { NativeConnection, Runtime, Worker } from "@temporalio/worker";

// biome-ignore lint/style/useNamingConvention: the build replaces every occurrence of this identifier with the version.
declare const CONN3X_VERSION: string;

/** The version of Conn3x that this package was built with. */
export const version = CONN3X_VERSION;

/** The path of the bundled workflow. */
export const workflowPath = join(__dirname, "workflow.js");
