// Replaces the site's start-worker.js. The first message brings the compiled module, which all workers share.
console.error = (...parts) => reportError(new Error(parts.join(" ")));

addEventListener(
  "message",
  ({ data: module }) => {
    importScripts("/site/worker.js");
    wasm_bindgen({ module_or_path: module }).catch(reportError);
  },
  { once: true },
);
