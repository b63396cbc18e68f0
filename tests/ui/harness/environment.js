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
    this.addEventListener("error", (event) => errors.push(`in a worker: ${event.message}`));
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

const fetchDocument = async (file) =>
  new DOMParser().parseFromString(await (await fetch(SITE + file)).text(), "text/html");
const index = await fetchDocument("index.html");
const runnerElements = [...document.body.children];
const styleSheets = new Map();

/** Enables exactly the style sheets of these documents, and loads those that are new. */
async function useStyleSheets(documents) {
  const links = documents.flatMap((source) => [...source.querySelectorAll("link[rel=stylesheet]")]);
  const urls = links.map((link) => new URL(link.getAttribute("href"), location.origin + SITE).href);
  for (const href of urls.filter((url) => !styleSheets.has(url))) {
    const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href });
    styleSheets.set(href, link);
    await new Promise((onload, onerror) => document.head.append(Object.assign(link, { onload, onerror })));
  }
  for (const [url, link] of styleSheets) link.media = urls.includes(url) ? "all" : "not all";
}

/** Sets the document up as `address`, which is relative to the site. Returns the element to mount the app in. */
export async function load(address) {
  const file = address.match(/^[\w-]+\.html/)?.[0];
  const source = file ? await fetchDocument(file) : index;
  // A new entry discards the forward history.
  history.pushState(null, "", SITE + address);
  await useStyleSheets([index, source]);
  await Promise.all([...document.fonts].map((font) => font.load()));
  const root = source.getElementById("loading").parentElement;
  const content = [index.getElementById("site"), root].map((element) => document.importNode(element, true));
  document.body.append(...content);
  return content[1];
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

document.head.append(document.importNode(index.querySelector("meta[name=viewport]")));
