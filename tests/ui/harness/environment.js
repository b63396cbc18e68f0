// Makes the test runner's document look like a page of the built site, and records what leaves it: errors, downloads
// and copied text.

const SITE = "/site/";
/** Without a GPU, drawing takes most of the CPU time. The page's clock does not depend on the frame rate. */
const FRAME_DELAY_MS = 36;

const errors = [];
const downloads = [];
const workers = new Set();
const clipboard = { text: "", isDenied: false };
const workerModule = await WebAssembly.compileStreaming(fetch(`${SITE}worker_bg.wasm`));

// Errors.

const logError = console.error;
console.error = (...parts) => {
  errors.push(parts.join(" "));
  logError(...parts);
};
addEventListener("error", (event) => errors.push(event.error?.stack ?? event.message));
addEventListener("unhandledrejection", (event) => errors.push(String(event.reason)));
// Loading another document would end the test run.
navigation.addEventListener("navigate", (event) => {
  if (event.destination.sameDocument) return;
  event.preventDefault();
  errors.push(`the page tried to load ${event.destination.url}, which needs an end-to-end test`);
});

export const takeErrors = () => errors.splice(0);

// Workers.

// The test runner has replaced `Worker` by a function, but kept its prototype.
window.Worker = class extends Worker.prototype.constructor {
  /** A worker starts by saying that it is ready, and then has at most one request at a time. */
  isBusy = true;

  constructor() {
    super("/harness/worker.js");
    super.postMessage(workerModule);
    this.addEventListener("message", () => (this.isBusy = false));
    this.addEventListener("error", (event) => {
      // Terminating a worker aborts the download of its script, which Chromium may still report.
      const isAbortedDownload = !workers.has(this) && event.message.includes("NetworkError");
      if (isAbortedDownload) event.preventDefault();
      else if (event.isTrusted) errors.push(`in a worker: ${event.message}`);
    });
    workers.add(this);
  }

  postMessage(...parts) {
    this.isBusy = true;
    super.postMessage(...parts);
  }

  terminate() {
    workers.delete(this);
    super.terminate();
  }
};

export const hasPendingRequest = () => [...workers].some((worker) => worker.isBusy);

/** Makes every worker fail as it does after a panic. */
export function crashWorkers() {
  for (const worker of workers) {
    worker.terminate();
    worker.dispatchEvent(new ErrorEvent("error"));
  }
}

/** Sends one encoded request to a new worker, and returns its first reply. */
export function askWorker(request) {
  const worker = new Worker();
  const reply = new Promise((resolve, reject) => {
    // An empty message means that the worker is ready.
    worker.onmessage = ({ data }) => (data.length === 0 ? worker.postMessage(request) : resolve(data));
    worker.onerror = reject;
  });
  return reply.finally(() => worker.terminate());
}

// Animation frames.

const requestFrame = requestAnimationFrame.bind(window);
const pendingFrames = new Set();
window.requestAnimationFrame = (draw) => {
  const id = setTimeout(() => requestFrame((now) => pendingFrames.delete(id) && draw(now)), FRAME_DELAY_MS);
  pendingFrames.add(id);
  return id;
};
window.cancelAnimationFrame = (id) => pendingFrames.delete(id);

export const hasPendingFrame = () => pendingFrames.size > 0;
export const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));
/** Resolves after the animation frames that the page has requested so far. */
export const nextFrame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));

// Downloads and the clipboard.

HTMLAnchorElement.prototype.click = function () {
  if (this.download) downloads.push({ name: this.download, url: this.href });
  else HTMLElement.prototype.click.call(this);
};
navigator.clipboard.writeText = async (text) => {
  if (clipboard.isDenied) throw new DOMException("denied by the test", "NotAllowedError");
  clipboard.text = text;
};

export const downloadName = () => downloads[0]?.name;
export const takeDownload = async () => new Uint8Array(await (await fetch(downloads.shift().url)).arrayBuffer());
export const clipboardText = () => clipboard.text;
export const denyClipboard = () => void (clipboard.isDenied = true);

// The document.

const index = new DOMParser().parseFromString(await (await fetch(`${SITE}index.html`)).text(), "text/html");
const copyOf = (element) => document.importNode(element, true);
const runnerElements = [...document.body.children];

/** Sets the document up as the site's page with this fragment. Returns the element to mount the app in. */
export function load(fragment) {
  // A new entry discards the forward history.
  history.pushState(null, "", SITE + fragment);
  document.body.append(copyOf(index.getElementById("site")), copyOf(index.getElementById("page")));
  return document.getElementById("page");
}

/** Does what closing the tab does, after the app has been unmounted. */
export function unload() {
  for (const worker of workers) worker.terminate();
  for (const element of [...document.body.children]) if (!runnerElements.includes(element)) element.remove();
  const root = document.documentElement;
  for (const name of root.getAttributeNames()) root.removeAttribute(name);
  sessionStorage.clear();
  downloads.length = 0;
  Object.assign(clipboard, { text: "", isDenied: false });
}

// The fonts' URLs are relative to the site, but the runner still has to load the tests relative to its own URL.
const runnerUrl = location.href;
history.replaceState(null, "", SITE);
document.head.append(...[...index.querySelectorAll("meta[name=viewport], head > style")].map(copyOf));
await Promise.all([...document.fonts].map((font) => font.load()));
history.replaceState(null, "", runnerUrl);
