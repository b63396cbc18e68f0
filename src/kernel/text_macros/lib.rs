//! The procedural macros of the `text` crate. Use them through that crate.

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::ext::IdentExt;
use syn::parse::{Parse, ParseStream};
use syn::{
    Attribute, Data, DeriveInput, Error, Expr, Fields, Ident, LitStr, MetaNameValue, Token, Variant, parse_macro_input,
    parse_quote,
};

/// Builds a `Text` from a template with named placeholders, like `format!`.
///
/// An argument that is a `Text` stays translatable; any other `Display` value becomes data.
#[proc_macro]
pub fn text(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    expand_text(parse_macro_input!(input)).unwrap_or_else(Error::into_compile_error).into()
}

struct TextInput {
    template: LitStr,
    args: Vec<(Ident, Expr)>,
}

impl Parse for TextInput {
    fn parse(input: ParseStream) -> syn::Result<TextInput> {
        let (template, mut args) = (input.parse()?, Vec::new());
        while input.parse::<Option<Token![,]>>()?.is_some() && !input.is_empty() {
            let name = Ident::parse_any(input)?;
            input.parse::<Token![=]>()?;
            args.push((name, input.parse()?));
        }
        Ok(TextInput { template, args })
    }
}

fn expand_text(TextInput { template, args }: TextInput) -> syn::Result<TokenStream> {
    let source = template.value();
    let mut names: Vec<&str> = Vec::new();
    for (name, _) in source.split('{').skip(1).filter_map(|rest| rest.split_once('}')) {
        let is_name = |char: char| char.is_ascii_alphanumeric() || char == '_';
        if name.is_empty() || name.starts_with(|char: char| char.is_ascii_digit()) || !name.chars().all(is_name) {
            return Err(Error::new(template.span(), format!("`{{{name}}}`: a placeholder must be a plain name")));
        }
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if let Some((unused, _)) = args.iter().find(|(name, _)| !names.contains(&name.to_string().as_str())) {
        return Err(Error::new(unused.span(), "the template has no such placeholder"));
    }
    if names.is_empty() {
        return Ok(quote!(::text::Text::from(#template)));
    }
    let values = names.iter().map(|name| match args.iter().find(|(given, _)| given == name) {
        Some((_, value)) => quote!(#value),
        None => {
            let captured = Ident::new(name, template.span());
            quote!(#captured)
        }
    });
    Ok(quote!({
        #[allow(unused_imports)]
        use ::text::argument::{FromDisplay as _, FromText as _};
        ::text::Text::template(#template, ::std::vec![#((&::text::argument::Argument(&(#values))).to_text()),*])
    }))
}

/// Implements `text::Inspect` for a struct or an enum whose fields all implement it.
///
/// `#[inspect(name = "...")]` on a struct, variant or field sets its name in traces. These names are part of the trace
/// hash, so a renamed item keeps its released name this way.
#[proc_macro_derive(Inspect, attributes(inspect))]
pub fn derive_inspect(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let DeriveInput { attrs, ident, mut generics, data, .. } = parse_macro_input!(input);
    let arms: Vec<TokenStream> = match &data {
        Data::Struct(data) => vec![inspect_arm(quote!(Self), trace_name(&ident, &attrs), &data.fields)],
        Data::Enum(data) => {
            let arm = |Variant { attrs, ident, fields, .. }: &Variant| {
                inspect_arm(quote!(Self::#ident), trace_name(ident, attrs), fields)
            };
            data.variants.iter().map(arm).collect()
        }
        Data::Union(_) => return Error::new(ident.span(), "a union cannot be inspected").into_compile_error().into(),
    };
    for parameter in generics.type_params_mut() {
        parameter.bounds.push(parse_quote!(::text::Inspect));
    }
    let (parameters, arguments, bounds) = generics.split_for_impl();
    quote!(impl #parameters ::text::Inspect for #ident #arguments #bounds {
        fn inspect(&self) -> ::text::Inspected {
            match *self { #(#arms)* }
        }
    })
    .into()
}

fn inspect_arm(path: TokenStream, name: TokenStream, fields: &Fields) -> TokenStream {
    let members = fields.members();
    let bindings: Vec<Ident> = (0..fields.len()).map(|index| format_ident!("field_{index}")).collect();
    let value = if let Fields::Named(_) = fields {
        let labels = fields.iter().filter_map(|field| Some(trace_name(field.ident.as_ref()?, &field.attrs)));
        quote!(::text::Inspected::record(#name, &[#((#labels, #bindings)),*]))
    } else {
        quote!(::text::Inspected::tuple(#name, &[#(#bindings),*]))
    };
    quote!(#path { #(#members: ref #bindings),* } => #value,)
}

/// The expression for an item's name in traces: its `#[inspect(name = "...")]`, or else its identifier.
fn trace_name(ident: &Ident, attributes: &[Attribute]) -> TokenStream {
    let Some(attribute) = attributes.iter().find(|attribute| attribute.path().is_ident("inspect")) else {
        return ident.unraw().to_string().into_token_stream();
    };
    match attribute.parse_args::<MetaNameValue>() {
        Ok(argument) if argument.path.is_ident("name") => argument.value.into_token_stream(),
        _ => Error::new_spanned(attribute, "expected `#[inspect(name = \"...\")]`").into_compile_error(),
    }
}
