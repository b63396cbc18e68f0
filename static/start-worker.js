// The entry point of every Web Worker. `?NAME` selects the binary, which is in the same folder as this file.
const name = location.search.slice(1);
// Download the wasm file while the script loads.
const program = fetch(`./${name}_bg.wasm`);
importScripts(`./${name}.js`);
wasm_bindgen({ module_or_path: program });
