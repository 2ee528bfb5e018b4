/** @module The entry point of the optional package `conn3x-worker`, which contains the Temporal SDK for workers. */
import { join } from "node:path";

export { ApplicationFailure, CancelledFailure, Context } from "@temporalio/activity";
export { NativeConnection, Runtime, Worker } from "@temporalio/worker";

declare const Conn3xVersion: string;

/** The version of Conn3x that this package was built with. */
export const version = Conn3xVersion;

/** The path of the bundled workflow. */
export const workflowPath = join(__dirname, "workflow.js");
