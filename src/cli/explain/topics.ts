/** @module Collects all explanations. Only `conn3x explain` and the documentation generator load this module. */
import type { ExplanationTopic } from "./explanation.ts";
import { applying } from "./topics/apply-errors.ts";
import { configuration } from "./topics/configuration.ts";
import { connections } from "./topics/connections.ts";
import { safety } from "./topics/safety.ts";
import { state } from "./topics/state.ts";

export const topics: readonly ExplanationTopic[] = [connections, configuration, applying, safety, state];
