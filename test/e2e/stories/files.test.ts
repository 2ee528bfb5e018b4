/** @module Runs the stories about files and accounts. Two files let two workers share the sample. */
import { fileSample } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about files and accounts", () => defineStoryTests(fileSample));
