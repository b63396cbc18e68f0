//! A JavaScript object that stands in for a canvas context and writes SVG.
//!
//! In the browser, the stage draws on the browser's own context type. A `Proxy` of that shape lets the same drawing code
//! export vectors without slowing down ordinary frames.

use std::cell::RefCell;
use std::rc::Rc;

use js_sys::{Array, Object, Proxy, Reflect};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::CanvasRenderingContext2d;

use crate::stage::svg;

/// `ellipse` has the most arguments.
type Method = Closure<dyn Fn(JsValue, JsValue, JsValue, JsValue, JsValue, JsValue, JsValue, JsValue) -> JsValue>;

/// Returns the SVG elements for what `draw` draws. `ruler` is a real context, which measures text.
pub fn record(ruler: CanvasRenderingContext2d, draw: impl FnOnce(CanvasRenderingContext2d)) -> Option<String> {
    let canvas = svg::Canvas::default();
    let methods: Rc<RefCell<Vec<(String, Method)>>> = Rc::default();
    let get = {
        let canvas = canvas.clone();
        Closure::<dyn Fn(JsValue, String) -> JsValue>::new(move |_, name: String| {
            if let Some((_, method)) = methods.borrow().iter().find(|(known, _)| *known == name) {
                return method.as_ref().clone();
            }
            let (canvas, ruler, called) = (canvas.clone(), ruler.clone(), name.clone());
            let method =
                Method::new(move |a, b, c, d, e, f, g, h| call(&canvas, &ruler, &called, [a, b, c, d, e, f, g, h]));
            let function = method.as_ref().clone();
            methods.borrow_mut().push((name, method));
            function
        })
    };
    let set = {
        let canvas = canvas.clone();
        Closure::<dyn Fn(JsValue, String, JsValue) -> bool>::new(move |_, name: String, value: JsValue| {
            set_property(&canvas, &name, &value);
            true
        })
    };
    let traps = Object::new();
    Reflect::set(&traps, &"get".into(), get.as_ref()).ok()?;
    Reflect::set(&traps, &"set".into(), set.as_ref()).ok()?;
    draw(Proxy::new(&Object::new(), &traps).unchecked_into());
    Some(canvas.elements())
}

fn set_property(canvas: &svg::Canvas, name: &str, value: &JsValue) {
    let (text, number) = (value.as_string().unwrap_or_default(), value.as_f64().unwrap_or_default());
    match name {
        "fillStyle" => canvas.set_fill_style_str(&text),
        "strokeStyle" => canvas.set_stroke_style_str(&text),
        "font" => canvas.set_font(&text),
        "textAlign" => canvas.set_text_align(&text),
        "lineCap" => canvas.set_line_cap(&text),
        "lineWidth" => canvas.set_line_width(number),
        "globalAlpha" => canvas.set_global_alpha(number),
        _ => {}
    }
}

fn call(canvas: &svg::Canvas, ruler: &CanvasRenderingContext2d, name: &str, arguments: [JsValue; 8]) -> JsValue {
    let text = arguments[0].as_string().unwrap_or_default();
    let [a, b, c, d, e, f, g, _] = arguments.each_ref().map(|argument| argument.as_f64().unwrap_or_default());
    match name {
        "beginPath" => canvas.begin_path(),
        "closePath" => canvas.close_path(),
        "moveTo" => canvas.move_to(a, b),
        "lineTo" => canvas.line_to(a, b),
        "rect" => canvas.rect(a, b, c, d),
        "fill" => canvas.fill(),
        "stroke" => canvas.stroke(),
        "clip" => canvas.clip(),
        "save" => canvas.save(),
        "restore" => canvas.restore(),
        "roundRect" => _ = canvas.round_rect_with_f64(a, b, c, d, e),
        "arc" => _ = canvas.arc_with_anticlockwise(a, b, c, d, e, arguments[5].is_truthy()),
        "ellipse" => _ = canvas.ellipse_with_anticlockwise(a, b, c, d, e, f, g, arguments[7].is_truthy()),
        "fillText" => _ = canvas.fill_text(&text, b, c),
        "strokeText" => _ = canvas.stroke_text(&text, b, c),
        "translate" => _ = canvas.translate(a, b),
        "rotate" => _ = canvas.rotate(a),
        "setTransform" => _ = canvas.set_transform(a, b, c, d, e, f),
        "setLineDash" => {
            let pattern: Vec<f64> = Array::from(&arguments[0]).iter().filter_map(|length| length.as_f64()).collect();
            canvas.set_line_dash(&pattern);
        }
        "measureText" => {
            ruler.set_font(&canvas.font());
            return ruler.measure_text(&text).ok().into();
        }
        _ => {}
    }
    JsValue::UNDEFINED
}
