/** @module Runs the stories about services, software and databases. Two files let two workers share the sample. */
import { systemSample } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about services, software and databases", () => defineStoryTests(systemSample));
