//! Encodes opaque RGBA frames as a looping GIF.
//!
//! A frame stores only the pixels that changed. All frames share one palette, which grows as colours appear, and a colour
//! keeps its index, so moving shapes leave no trails.

use std::borrow::Cow;
use std::cmp::Reverse;

use gif::{Encoder, EncodingError, Frame, Repeat};
use itertools::Itertools;
use rustc_hash::FxHashMap;

type Rgb = [u8; 3];

/// The palette index of an unchanged pixel.
const TRANSPARENT: u8 = 0;
/// A new colour with this many pixels in one frame is a surface, which is reproduced more closely than an edge.
const SURFACE_PIXELS: u32 = 300;

pub struct GifWriter {
    width: u16,
    height: u16,
    palette: Vec<Rgb>,
    indexes: FxHashMap<Rgb, u8>,
    /// The previous frame, as it was given and as it is shown.
    source: Vec<u8>,
    shown: Vec<u8>,
    frames: Vec<Frame<'static>>,
}

impl GifWriter {
    pub fn new(width: u16, height: u16) -> GifWriter {
        let pixels = usize::from(width) * usize::from(height);
        GifWriter {
            width,
            height,
            palette: vec![Rgb::default()],
            indexes: FxHashMap::default(),
            source: vec![0; 4 * pixels],
            shown: vec![TRANSPARENT; pixels],
            frames: Vec::new(),
        }
    }

    /// Adds a frame that is shown for `delay` hundredths of a second. `rgba` has four bytes for each pixel.
    pub fn add_frame(&mut self, rgba: Vec<u8>, delay: u16) {
        let pairs = rgba.chunks_exact(4).zip(self.source.chunks_exact(4)).enumerate();
        let changed = pairs.filter(|(_, (new, old))| new != old).map(|(at, (new, _))| (at, [new[0], new[1], new[2]]));
        let mut changed: Vec<(usize, Rgb)> = changed.collect();
        self.source = rgba;
        self.extend_palette(&changed);
        changed.retain(|(at, colour)| {
            let index = self.indexes[colour];
            std::mem::replace(&mut self.shown[*at], index) != index
        });
        let width = usize::from(self.width);
        let columns = changed.iter().map(|(at, _)| at % width).minmax().into_option();
        let (Some((left, right)), Some((first, _)), Some((last, _))) = (columns, changed.first(), changed.last())
        else {
            if let Some(previous) = self.frames.last_mut() {
                previous.delay = previous.delay.saturating_add(delay);
            }
            return;
        };
        let (top, columns, rows) = (first / width, right - left + 1, last / width - first / width + 1);
        let mut pixels = vec![TRANSPARENT; columns * rows];
        for (at, _) in &changed {
            pixels[(at / width - top) * columns + at % width - left] = self.shown[*at];
        }
        let mut frame = Frame {
            delay,
            transparent: Some(TRANSPARENT),
            left: left as u16,
            top: top as u16,
            width: columns as u16,
            height: rows as u16,
            buffer: Cow::Owned(pixels),
            ..Frame::default()
        };
        frame.make_lzw_pre_encoded();
        self.frames.push(frame);
    }

    /// Gives each new colour an index, the most frequent colour first.
    fn extend_palette(&mut self, pixels: &[(usize, Rgb)]) {
        let mut counts: FxHashMap<Rgb, u32> = FxHashMap::default();
        for (_, colour) in pixels.iter().filter(|(_, colour)| !self.indexes.contains_key(colour)) {
            *counts.entry(*colour).or_default() += 1;
        }
        for (colour, count) in counts.into_iter().sorted_by_key(|&(colour, count)| (Reverse(count), colour)) {
            // The fuller the palette, the more of it is kept for colours that are unlike all others.
            let tolerance = match self.palette.len() {
                256.. => u8::MAX,
                ..224 if count >= SURFACE_PIXELS => 2,
                ..112 => 12,
                112..192 => 20,
                _ => 36,
            };
            let entries = self.palette.iter().enumerate().skip(1);
            let nearest = entries.map(|(index, other)| (distance(colour, *other), index)).min();
            let index = nearest.filter(|(distance, _)| *distance <= tolerance).map(|(_, index)| index);
            let index = index.unwrap_or_else(|| {
                self.palette.push(colour);
                self.palette.len() - 1
            });
            self.indexes.insert(colour, index as u8);
        }
    }

    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        let mut encoder = Encoder::new(Vec::new(), self.width, self.height, self.palette.as_flattened())?;
        encoder.set_repeat(Repeat::Infinite)?;
        for frame in &self.frames {
            encoder.write_lzw_pre_encoded_frame(frame)?;
        }
        encoder.into_inner()
    }
}

/// The largest difference in any channel.
fn distance(one: Rgb, other: Rgb) -> u8 {
    one.iter().zip(other).map(|(one, other)| one.abs_diff(other)).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use gif::{ColorOutput, DecodeOptions};
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    const SIDE: usize = 32;

    fn picture(colour_at: impl Fn(usize, usize) -> Rgb) -> Vec<u8> {
        let pixel = |at: usize| colour_at(at % SIDE, at / SIDE).into_iter().chain([255]);
        (0..SIDE * SIDE).flat_map(pixel).collect()
    }

    /// Returns each frame as a viewer shows it, with its delay.
    fn round_trip(pictures: &[Vec<u8>]) -> Vec<(Vec<u8>, u16)> {
        let mut writer = GifWriter::new(SIDE as u16, SIDE as u16);
        pictures.iter().for_each(|picture| writer.add_frame(picture.clone(), 5));
        let bytes = writer.finish().unwrap();
        let mut options = DecodeOptions::new();
        options.set_color_output(ColorOutput::RGBA);
        let mut decoder = options.read_info(&bytes[..]).unwrap();
        let (mut screen, mut shown) = (vec![0; 4 * SIDE * SIDE], Vec::new());
        while let Some(frame) = decoder.read_next_frame().unwrap() {
            let [left, top, width] = [frame.left, frame.top, frame.width].map(usize::from);
            for (at, pixel) in frame.buffer.chunks(4).enumerate().filter(|(_, pixel)| pixel[3] > 0) {
                screen[4 * ((top + at / width) * SIDE + left + at % width)..][..4].copy_from_slice(pixel);
            }
            shown.push((screen.clone(), frame.delay));
        }
        shown
    }

    #[wasm_bindgen_test]
    fn a_moving_shape_is_exact_and_a_still_frame_is_merged() {
        let square =
            |left: usize| picture(move |x, y| if x.abs_diff(left) < 3 && y > 9 { [0, 0, 0] } else { [253, 253, 252] });
        let shown = round_trip(&[square(4), square(9), square(9), square(30)]);
        assert_eq!(shown, [(square(4), 5), (square(9), 10), (square(30), 5)]);
    }

    #[wasm_bindgen_test]
    fn more_colours_than_the_palette_holds_are_approximated() {
        let gradient = |blue: u8| picture(move |x, y| [8 * x as u8, 8 * y as u8, blue]);
        let pictures = [gradient(0), gradient(120), gradient(240)];
        let shown = round_trip(&pictures);
        assert_eq!(shown.len(), 3);
        // The third gradient fills the palette. Its other colours get the nearest entry, however far that is.
        assert!(shown[2].0.chunks(4).all(|pixel| pixel[3] == 255 && pixel[2] >= 120));
        for ((shown, _), picture) in shown.iter().zip(&pictures[..2]) {
            assert!(shown.iter().zip(picture).all(|(shown, given)| shown.abs_diff(*given) <= 36));
        }
    }
}
