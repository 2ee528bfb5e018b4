/** @module Runs the stories about files. */
import { samples } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about files", () => defineStoryTests(samples.files));
